package io.leveret.node.broker.schedule;

import static io.leveret.node.broker.schedule.Changes.VHOST;

import io.leveret.model.UserName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PolicyReplacement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Old and new definitions of one vhost, from a seed. The new ones keep all queues and exchanges. */
public final class RandomTransition {
    private static final int NAMES = 5;

    private final Random random;
    private final Flags flags;
    private final boolean isLarge;
    private final List<DefinitionChange> oldChanges = new ArrayList<>();
    private final List<DefinitionChange> newChanges = new ArrayList<>();

    /** @param isLarge whether to add so many queues that one command cannot hold the changes */
    public RandomTransition(long seed, Flags flags, boolean isLarge) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.flags = flags;
        this.isLarge = isLarge;
        addTo(true, true, flags.setUp());
        List<String> old = addObjects();
        addBindings(old);
        addPolicies();
        addPermissions();
        if (isLarge) {
            addFiller();
        }
        addTo(false, random.nextBoolean(), List.of(shovel()));
    }

    public Flags flags() {
        return flags;
    }

    public boolean isLarge() {
        return isLarge;
    }

    /** Returns the changes that create the old definitions. */
    public List<DefinitionChange> oldChanges() {
        return oldChanges;
    }

    public DefinitionsImage before() {
        return Changes.applyAll(DefinitionsImage.EMPTY, oldChanges);
    }

    public DefinitionsImage after() {
        return Changes.applyAll(DefinitionsImage.EMPTY, newChanges);
    }

    /** Returns changes that turn the old definitions into the new ones, in a naive order. */
    List<DefinitionChange> difference() {
        DefinitionsImage before = before();
        DefinitionsImage after = after();
        List<DefinitionChange> changes = new ArrayList<>();
        for (DefinitionChange change : oldChanges) {
            if (change instanceof DefinitionChange.Bind bind && !after.hasBinding(bind.binding())) {
                changes.add(new DefinitionChange.Unbind(bind.binding()));
            } else if (change instanceof DefinitionChange.PutTopicPermission put
                    && !after.topicPermissions(VHOST).contains(put.permission())) {
                changes.add(new DefinitionChange.DeleteTopicPermission(
                        put.permission().user(), VHOST, put.permission().exchange()));
            } else if (change instanceof DefinitionChange.PutPermission put
                    && after.permission(put.permission().user(), VHOST) == null) {
                changes.add(
                        new DefinitionChange.DeletePermission(put.permission().user(), VHOST));
            }
        }
        newChanges.stream()
                .filter(change -> !PolicyReplacement.isPolicyChange(change))
                .filter(change -> change.applyTo(before).outcome().kind() != Outcome.Kind.UNCHANGED)
                .forEach(changes::add);
        changes.addAll(new DefinitionChange.ReplacePolicies(PolicyReplacement.between(before, after, VHOST)).steps());
        return changes;
    }

    private void addTo(boolean isOld, boolean isNew, List<DefinitionChange> changes) {
        oldChanges.addAll(isOld ? changes : List.of());
        newChanges.addAll(isNew ? changes : List.of());
    }

    /** Returns the names of the old queues and exchanges. */
    private List<String> addObjects() {
        List<String> old = new ArrayList<>();
        boolean hasNewQueues = random.nextInt(4) > 0;
        for (int i = 0; i < NAMES; i++) {
            boolean isOld = !hasNewQueues || random.nextBoolean();
            addTo(
                    isOld,
                    true,
                    List.of(Changes.queue("q" + i, random.nextInt(3) == 0 ? deadLettering("x-") : Map.of())));
            old.add(isOld ? "q" + i : "");
            isOld = random.nextBoolean();
            Map<String, Object> arguments = random.nextInt(5) == 0 ? Map.of("alternate-exchange", name("x")) : Map.of();
            addTo(
                    isOld,
                    true,
                    List.of(Changes.exchange("x" + i, random.nextBoolean() ? "direct" : "fanout", arguments)));
            old.add(isOld ? "x" + i : "");
        }
        return old;
    }

    private void addBindings(List<String> old) {
        for (int i = 0; i < 2 * NAMES; i++) {
            String source = name("x");
            Kind kind = random.nextInt(5) == 0 ? Kind.EXCHANGE : Kind.QUEUE;
            String destination = name(kind == Kind.QUEUE ? "q" : "x");
            DefinitionChange binding = Changes.binding(source, kind, destination, name("q"));
            boolean isOld = old.contains(source) && old.contains(destination) && random.nextInt(3) > 0;
            if (!oldChanges.contains(binding) && !newChanges.contains(binding)) {
                addTo(isOld, !isOld || random.nextBoolean(), List.of(binding));
            }
        }
    }

    /** Without flags, two policies cannot change together, so only one does. */
    private void addPolicies() {
        for (int i = 0; i < 4; i++) {
            boolean isKept = flags == Flags.NONE ? i > 0 : random.nextInt(4) == 0;
            addTo(isKept || random.nextInt(3) > 0, isKept, List.of(policy(i)));
            addTo(false, !isKept && random.nextInt(3) > 0, List.of(policy(i)));
        }
    }

    private DefinitionChange policy(int number) {
        String pattern = List.of(".*", "^q", "[012]$", "[34]$", name("") + "$").get(random.nextInt(5));
        Map<String, Object> keys = new HashMap<>(Map.of("message-ttl", 1000L * (1 + random.nextInt(3))));
        if (number == 3) {
            return new DefinitionChange.PutOperatorPolicy(
                    new PolicyDefinition(VHOST, "operator", pattern, ApplyTo.QUEUES, 0, keys));
        }
        keys.putAll(random.nextBoolean() ? deadLettering("") : Map.of());
        keys.putAll(random.nextBoolean() ? Map.of("ha-mode", "all") : Map.of());
        keys.putAll(random.nextInt(3) == 0 ? Map.of("alternate-exchange", name("x")) : Map.of());
        keys.putAll(flags != Flags.NONE && random.nextInt(3) == 0 ? Map.of("inherit", true) : Map.of());
        return Changes.policy("p" + number, pattern, 3 * random.nextInt(3) + number, keys);
    }

    /** The default exchange without a key can reach the filler, which would make a cycle too large for a command. */
    private Map<String, Object> deadLettering(String prefix) {
        String exchange = random.nextInt(4) == 0 ? "" : name("x");
        return random.nextBoolean() || (isLarge && exchange.isEmpty())
                ? Map.of(prefix + "dead-letter-exchange", exchange, prefix + "dead-letter-routing-key", name("q"))
                : Map.of(prefix + "dead-letter-exchange", exchange);
    }

    private void addPermissions() {
        for (int i = 0; i < 2; i++) {
            UserName user = new UserName("u" + i);
            boolean isOld = random.nextBoolean();
            boolean isNew = random.nextBoolean();
            addTo(
                    true,
                    true,
                    List.of(new DefinitionChange.PutUser(
                            new UserDefinition(user, "", "rabbit_password_hashing_sha256", List.of()))));
            addTo(
                    isOld,
                    isNew,
                    List.of(
                            new DefinitionChange.PutPermission(new PermissionDefinition(user, VHOST, "", ".*", ".*")),
                            new DefinitionChange.PutTopicPermission(
                                    new TopicPermissionDefinition(user, VHOST, "amq.topic", "^a", "^a"))));
        }
    }

    private void addFiller() {
        Map<String, Object> arguments = random.nextBoolean() ? deadLettering("x-") : Map.of();
        String prefix = random.nextBoolean() ? "queue" : "filler";
        for (int i = 0; i < BatchSize.MAX_QUEUES + 1; i++) {
            addTo(
                    false,
                    true,
                    List.of(Changes.queue(prefix + i, arguments), Changes.binding("amq.direct", prefix + i, "")));
        }
    }

    private DefinitionChange shovel() {
        Map<String, Object> value =
                Map.of("src-uri", "amqp://", "src-queue", "q0", "dest-uri", "amqp://", "dest-queue", "q1");
        return new DefinitionChange.PutParameter(
                new ParameterDefinition(VHOST, ParameterDefinition.SHOVEL, "s", value, null));
    }

    private String name(String prefix) {
        return prefix + random.nextInt(NAMES);
    }
}
