package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the definitions of a passive vhost equal to those of the active one. It adds at once, and removes when {@link VhostReplicator}
 * says that all earlier messages have arrived. Only access is revoked at once. One thread; the methods block.
 */
final class DefinitionFollower implements VhostReplicator.DefinitionState {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Stores the names of the users who came from the active cluster. */
    @FunctionalInterface
    interface UserNameStore {
        void store(List<String> names) throws LinkException;
    }

    private final LocalVhost local;
    private final QueueDeletionTracker evidence;
    private final UserNameStore stored;
    private final PolicyMatcherCache policies = new PolicyMatcherCache(warning -> {});
    private @Nullable DefinitionsSnapshot snapshot;
    private VhostDefinitions wanted;
    private Set<String> queues = Set.of();
    private Set<String> queuesHere;

    /** What this vhost has too much. */
    private List<DefinitionChange> removals = List.of();

    /** Those of them, encoded, that were known in the round {@link #heardAt}. They are made together. */
    private final Set<ByteBuffer> heard = new HashSet<>();

    private long heardAt;
    private long untilMillis;
    private Set<String> doomed = Set.of();
    private Set<String> blocked = Set.of();

    /** The active cluster's users as they were copied last. Two links may bring one user, and must not undo each other for ever. */
    private DefinitionsImage copiedUsers = DefinitionsImage.EMPTY;

    private Set<UserName> copiedNames = Set.of();

    /** The local image that needs no change, or whose changes were refused. */
    private @Nullable DefinitionsImage checked;

    private long checkedAtNanos;
    private @Nullable String additionRefusal;
    private @Nullable String removalRefusal;
    private long removedAtNanos;

    DefinitionFollower(LocalVhost local, QueueDeletionTracker evidence, UserNameStore stored) {
        this.local = local;
        this.evidence = evidence;
        this.stored = stored;
        this.wanted = new VhostDefinitions(DefinitionsImage.EMPTY, local.name());
        this.queuesHere = new VhostDefinitions(here(), local.name()).queues();
    }

    long digest() {
        return snapshot == null ? 0 : snapshot.digest();
    }

    @Override
    public Set<String> queues() {
        return queues;
    }

    /** Those of the passive vhost. */
    Set<String> queuesHere() {
        return queuesHere;
    }

    @Override
    public boolean isBlocked(String queue) {
        return blocked.contains(queue);
    }

    @Override
    public boolean isDeadLettering(String name) {
        QueueDefinition queue = here().queue(new QueueName(local.name(), name));
        return queue != null
                && (queue.arguments().containsKey("x-dead-letter-exchange")
                        || policies.forQueue(here(), queue).text("dead-letter-exchange") != null);
    }

    @Override
    public boolean isDeletingDeadLetterSource() {
        return doomed.stream().anyMatch(this::isDeadLettering);
    }

    /** Why a definition cannot follow. An addition may only be waiting for a removal. */
    @Nullable
    String fault() {
        String refusal = removals.isEmpty() ? additionRefusal : removalRefusal;
        return refusal == null ? null : "definition sync failed: " + refusal;
    }

    /** Takes the answer to a poll. */
    void follow(LinkResponse answer) throws LinkException {
        SnapshotPatch patch = answer.changes().patch();
        DefinitionsSnapshot changed =
                patch != null && snapshot != null ? patch.applyTo(snapshot) : answer.definitions();
        if (changed != null) {
            snapshot = changed;
            wanted = VhostDefinitions.of(changed, local.name());
            queues = wanted.queues();
        }
        if (changed != null || here() != checked || (additionRefusal != null && isLongAgo(checkedAtNanos))) {
            add();
        }
    }

    private boolean isLongAgo(long nanos) {
        return local.node().clock().nanoTime() - nanos >= RETRY_NANOS;
    }

    private void add() throws LinkException {
        checked = here();
        checkedAtNanos = local.node().clock().nanoTime();
        Set<UserName> users = followedUsers();
        Map<Boolean, List<DefinitionChange>> byAccess = wanted.removals(here(), users).stream()
                .collect(Collectors.partitioningBy(each -> each instanceof DefinitionChange.DeletePermission
                        || each instanceof DefinitionChange.DeleteTopicPermission));
        additionRefusal = Stream.of(
                        local.define(userChanges(users)),
                        local.define(byAccess.getOrDefault(true, List.of())),
                        local.define(additions(users)),
                        local.define(userDeletions(users)))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(null);
        copiedUsers = wanted.image();
        copiedNames = users;
        queuesHere = new VhostDefinitions(here(), local.name()).queues();
        removals = byAccess.getOrDefault(false, List.of());
        heard.retainAll(removals.stream().map(VhostDefinitions::encoded).collect(Collectors.toSet()));
        doomed = deletedBy(removals, here());
        blocked = queues.stream()
                .filter(each -> !removals.isEmpty() && (doomed.contains(each) || !queuesHere.contains(each)))
                .collect(Collectors.toSet());
        removalRefusal = removals.isEmpty() ? null : removalRefusal;
    }

    /** Nodes of release 1.0.0 would drop the federation name and fail on a grant, so both wait for the flags of this cluster. */
    private List<DefinitionChange> additions(Set<UserName> users) {
        List<DefinitionChange> additions = new ArrayList<>(wanted.additions(here(), users));
        FeatureFlags flags = new FeatureFlags(local.node().store().cluster());
        if (!flags.isEnabled(Feature.EXTERNAL_AUTHORS)) {
            additions.removeIf(each -> VhostDefinitions.withoutGrant(each) != null);
        }
        if (!flags.isEnabled(Feature.STANDBY_VERIFY)) {
            VhostSettings theirs = wanted.image().vhostSettings(local.name());
            VhostSettings known = new VhostSettings(theirs.isTraced(), theirs.defaultQueueType());
            if (additions.removeIf(DefinitionChange.SetVhostSettings.class::isInstance)
                    && !known.equals(here().vhostSettings(local.name()))) {
                additions.add(new DefinitionChange.SetVhostSettings(local.name(), known));
            }
        }
        return additions;
    }

    @Override
    public long removalsHeardAt(long now) {
        if (heard.isEmpty() && (removalRefusal == null || isLongAgo(removedAtNanos))) {
            removals.forEach(each -> heard.add(VhostDefinitions.encoded(each)));
            heardAt = now;
        }
        return heard.isEmpty() ? Long.MAX_VALUE : heardAt;
    }

    @Override
    public void remove() throws LinkException {
        List<DefinitionChange> due = removals.stream()
                .filter(each -> heard.contains(VhostDefinitions.encoded(each)))
                .toList();
        // What makes way for a new queue of the same name goes first. The rest then waits for that queue, too.
        List<DefinitionChange> inTheWay = due.stream()
                .filter(each -> !blocked.isEmpty() && !Collections.disjoint(deletedBy(List.of(each), here()), blocked))
                .toList();
        due = inTheWay.isEmpty() ? due : inTheWay;
        try {
            for (String queue : deletedBy(due, here())) {
                if (!evidence.isDeleted(queue)) {
                    local.setAsideFrom(
                            queue,
                            evidence.keptFrom(queue),
                            "the active cluster no longer has their queue, and nothing shows that it was deleted on purpose");
                }
            }
            removalRefusal = local.define(due).orElse(null);
        } catch (LinkException e) {
            removalRefusal = e.getMessage();
        }
        removedAtNanos = local.node().clock().nanoTime();
        if (inTheWay.isEmpty() || removalRefusal != null) {
            heard.clear();
        }
        add();
        untilMillis = heard.isEmpty() && removalRefusal == null && additionRefusal == null ? heardAt : untilMillis;
    }

    @Override
    public long untilMillis(long now) {
        untilMillis = removals.isEmpty() && additionRefusal == null ? now : untilMillis;
        return untilMillis;
    }

    private DefinitionsImage here() {
        return local.node().store().image();
    }

    private Set<UserName> followedUsers() throws LinkException {
        Set<UserName> users = wanted.users();
        List<String> before = local.replication().users();
        before.stream()
                .map(UserName::new)
                .filter(each -> here().user(each) != null)
                .forEach(users::add);
        List<String> names = users.stream().map(UserName::value).toList();
        if (!names.equals(before)) {
            stored.store(names);
        }
        return users;
    }

    private List<DefinitionChange> userChanges(Set<UserName> users) {
        return users.stream()
                .filter(each -> wanted.image().user(each) != null)
                .filter(each -> here().user(each) == null
                        || !copiedNames.contains(each)
                        || !wanted.ofUser(each, copiedUsers).isEmpty())
                .flatMap(each -> wanted.ofUser(each, here()).stream())
                .toList();
    }

    /** A user with permissions in another vhost here stays for that one. */
    private List<DefinitionChange> userDeletions(Set<UserName> users) {
        DefinitionsImage image = here();
        return users.stream()
                .filter(each -> wanted.image().user(each) == null)
                .filter(user -> image.vhosts().keySet().stream().allMatch(each -> image.permission(user, each) == null))
                .<DefinitionChange>map(DefinitionChange.DeleteUser::new)
                .toList();
    }

    /** Deletes all queues, whose ids mean nothing in a new pair. Their messages are set aside. */
    static void clear(LocalVhost local) throws LinkException {
        DefinitionsImage image = local.node().store().image();
        List<DefinitionChange> removals = new VhostDefinitions(image, local.name()).withoutQueues();
        for (String queue : deletedBy(removals, image)) {
            local.setAsideFrom(queue, MessageId.ZERO, "they were here before this vhost became passive");
        }
        Optional<String> refusal = local.define(removals);
        if (refusal.isPresent()) {
            throw new LinkException(refusal.get());
        }
    }

    /** The queues that these changes would delete, also with their exchanges. */
    private static Set<String> deletedBy(List<DefinitionChange> changes, DefinitionsImage before) {
        Set<String> deleted = new TreeSet<>();
        DefinitionsImage image = before;
        for (DefinitionChange each : changes) {
            DefinitionChange.AppliedChange applied = each.applyTo(image);
            image = applied.image();
            applied.delta()
                    .queuesDeleted()
                    .forEach(queue -> deleted.add(queue.name().value()));
        }
        return deleted;
    }
}
