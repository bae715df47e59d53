package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyValues;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionChange.Bind;
import io.leveret.node.broker.definitions.DefinitionChange.DeclareExchange;
import io.leveret.node.broker.definitions.DefinitionChange.DeclareQueue;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteExchange;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteParameter;
import io.leveret.node.broker.definitions.DefinitionChange.DeletePermission;
import io.leveret.node.broker.definitions.DefinitionChange.DeletePolicy;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteQueue;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PauseQueue;
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutUser;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
import io.leveret.node.broker.definitions.DefinitionChange.ResumeQueue;
import io.leveret.node.broker.definitions.DefinitionChange.SetUserLimit;
import io.leveret.node.broker.definitions.DefinitionChange.SetVhostSettings;
import io.leveret.node.broker.definitions.DefinitionChange.Unbind;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of one vhost that are replicated to a passive cluster, and the changes that make a target's
 * definitions match them. Exclusive queues and the objects of a {@link LegacyReplicationLink} are not replicated.
 * Definitions are compared in encoded form, because arguments may contain arrays. Deterministic.
 */
record VhostDefinitions(DefinitionsImage image, VhostName vhost) {
    /**
     * Name of a dummy global parameter that wraps a parameter created by an external user in a snapshot. Release 1.0.0
     * cannot decode such a user's stored permissions, and ignores the wrapper because globals are not replicated.
     */
    private static final String GRANT_WRAPPER = "with-grant";

    /** Name of a dummy global parameter that wraps the pause of a queue, which release 1.1.0 cannot decode. */
    private static final String PAUSE_WRAPPER = "with-pause";

    /** Wraps an inheriting policy, with which release 1.2.0 would displace the mirroring policy below it. */
    private static final String INHERIT_WRAPPER = "with-inherit";

    /** Wraps a policy with text values, which release 1.3.0 would misread. It follows a copy with converted values. */
    private static final String TEXT_WRAPPER = "with-text";

    /** Wraps a silence, which release 1.2.0 cannot decode. */
    private static final String SILENCE_WRAPPER = "with-silence";

    /** Wraps a compacted queue, which release 1.2.0 would treat as an ordinary one. */
    private static final String COMPACTED_WRAPPER = "with-compacted";

    /** The changes that create and remove one definition. {@code remove} is null if it can only be replaced. */
    private record Entry(DefinitionChange put, @Nullable DefinitionChange remove) {
        boolean isImmutable() {
            return put instanceof DeclareQueue || put instanceof DeclareExchange;
        }
    }

    /** Encodes the definitions. Includes all users, to distinguish a deleted user from a revoked permission. */
    DefinitionsSnapshot snapshot() {
        List<DefinitionChange> changes = new ArrayList<>();
        image.users().keySet().forEach(user -> changes.addAll(userChanges(user, DefinitionsImage.EMPTY)));
        for (Entry entry : entries(user -> true)) {
            PutParameter compatible = withoutGrant(entry.put);
            if (compatible != null) {
                changes.add(compatible);
                changes.add(wrap(GRANT_WRAPPER, entry.put));
            } else if (entry.put instanceof PutPolicy put) {
                PolicyDefinition parsed = PolicyValues.parse(put.policy());
                boolean inherits = PolicyInheritance.inherits(parsed.definition());
                changes.add(inherits ? wrap(INHERIT_WRAPPER, new PutPolicy(parsed)) : new PutPolicy(parsed));
                addIfText(changes, put, put.policy());
            } else if (entry.put instanceof PutOperatorPolicy put) {
                changes.add(new PutOperatorPolicy(PolicyValues.parse(put.policy())));
                addIfText(changes, put, put.policy());
            } else if (entry.put instanceof DefinitionChange.PutSilence) {
                changes.add(wrap(SILENCE_WRAPPER, entry.put));
            } else if (isCompactedQueue(entry.put)) {
                changes.add(wrap(COMPACTED_WRAPPER, entry.put));
            } else {
                changes.add(entry.put instanceof PauseQueue ? wrap(PAUSE_WRAPPER, entry.put) : entry.put);
            }
        }
        RecordWriter out = new RecordWriter();
        out.putList(changes, ChangeCodec::write);
        return DefinitionsSnapshot.of(out.toByteArray());
    }

    private static void addIfText(List<DefinitionChange> changes, DefinitionChange put, PolicyDefinition policy) {
        if (PolicyValues.hasText(policy.definition())) {
            changes.add(wrap(TEXT_WRAPPER, put));
        }
    }

    static boolean isCompactedQueue(DefinitionChange change) {
        return change instanceof DeclareQueue declare && declare.queue().kind().isCompacted();
    }

    private static DefinitionChange wrap(String name, DefinitionChange change) {
        return new PutGlobalParameter(
                name, Base64.getEncoder().encodeToString(encode(change).array()));
    }

    private static DefinitionChange unwrap(DefinitionChange change, boolean keepsText) {
        return change instanceof PutGlobalParameter global
                        && (List.of(GRANT_WRAPPER, PAUSE_WRAPPER, INHERIT_WRAPPER, SILENCE_WRAPPER, COMPACTED_WRAPPER)
                                        .contains(global.name())
                                || (keepsText && global.name().equals(TEXT_WRAPPER)))
                ? ChangeCodec.read(new RecordReader(Base64.getDecoder().decode(String.valueOf(global.value()))))
                : change;
    }

    /** For a parameter by an external user, returns a copy whose author has no permissions. Otherwise null. */
    static @Nullable PutParameter withoutGrant(DefinitionChange change) {
        if (change instanceof PutParameter put) {
            Creator creator = put.parameter().creator();
            if (creator != null && creator.grant() != null) {
                return new PutParameter(put.parameter().by(new Creator(new UserName("(an external user)"))));
            }
        }
        return null;
    }

    static VhostDefinitions of(DefinitionsSnapshot snapshot, VhostName vhost) throws LinkException {
        return of(snapshot, vhost, true);
    }

    /** @param keepsText whether policies keep their text values, or have them converted for older nodes */
    static VhostDefinitions of(DefinitionsSnapshot snapshot, VhostName vhost, boolean keepsText) throws LinkException {
        try {
            DefinitionsImage image = DefinitionsImage.EMPTY;
            for (DefinitionChange change : new RecordReader(snapshot.bytes()).getList(ChangeCodec::read)) {
                image = unwrap(change, keepsText).applyTo(image).image();
            }
            if (image.vhost(vhost) == null) {
                throw new LinkException("the other cluster has no vhost '" + vhost + "'");
            }
            return new VhostDefinitions(image, vhost);
        } catch (IllegalArgumentException e) {
            throw new LinkException("cannot read the definitions of the other cluster: " + e.getMessage());
        }
    }

    Set<String> queues() {
        return image.allQueues(vhost).values().stream()
                .filter(queue -> !queue.isExclusive() && queue.kind() != QueueKind.STANDBY)
                .map(queue -> queue.name().value())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The users who have permissions in the vhost. */
    Set<UserName> users() {
        Set<UserName> users = new TreeSet<>();
        image.permissions(vhost).forEach(permission -> users.add(permission.user()));
        image.topicPermissions(vhost).forEach(permission -> users.add(permission.user()));
        return users;
    }

    /** Returns the changes that give the user in {@code target} the same password, tags and limits as here. */
    List<DefinitionChange> userChanges(UserName name, DefinitionsImage target) {
        List<DefinitionChange> changes = new ArrayList<>();
        UserDefinition user = image.user(name);
        if (user != null && !user.equals(target.user(name))) {
            changes.add(new PutUser(user));
        }
        Set<String> limits = new TreeSet<>(image.userLimits(name).keySet());
        limits.addAll(target.userLimits(name).keySet());
        for (String limit : limits) {
            Object value = image.userLimits(name).get(limit);
            if (!Objects.equals(value, target.userLimits(name).get(limit))) {
                changes.add(new SetUserLimit(name, limit, value instanceof Number number ? number.longValue() : null));
            }
        }
        return changes;
    }

    /** Returns the changes that give the MQTT queues in {@code target} their new expiry, so that they keep their messages. */
    List<DefinitionChange> sessionExpiryChanges(DefinitionsImage target) {
        List<DefinitionChange> changes = new ArrayList<>();
        for (QueueDefinition queue : image.queues(vhost).values()) {
            QueueDefinition copy = queue.name().value().startsWith("mqtt-") ? target.queue(queue.name()) : null;
            if (copy != null
                    && DefinitionChange.SetQueueExpiry.millisOf(copy)
                            != DefinitionChange.SetQueueExpiry.millisOf(queue)) {
                changes.add(new DefinitionChange.SetQueueExpiry(
                        queue.name(), DefinitionChange.SetQueueExpiry.millisOf(queue)));
            }
        }
        return changes;
    }

    /** Returns the changes that remove what only {@code target} has. Permissions count only for {@code users}. */
    List<DefinitionChange> removals(DefinitionsImage target, Set<UserName> users) {
        List<Entry> desired = entries(users::contains);
        Set<ByteBuffer> puts = encode(desired.stream().map(Entry::put));
        Set<ByteBuffer> replaced = encode(desired.stream()
                .filter(entry -> !entry.isImmutable())
                .flatMap(entry -> Stream.ofNullable(entry.remove)));
        List<DefinitionChange> removals = new ArrayList<>();
        for (Entry entry : new VhostDefinitions(target, vhost).entries(users::contains)) {
            if (entry.remove != null && !puts.contains(encode(entry.put)) && !replaced.contains(encode(entry.remove))) {
                removals.add(entry.remove);
            }
        }
        Collections.reverse(removals);
        return removals;
    }

    /** Returns the changes that add what {@code target} lacks, assuming that the {@link #removals} are applied. */
    List<DefinitionChange> additions(DefinitionsImage target, Set<UserName> users) {
        Set<ByteBuffer> existing = encode(new VhostDefinitions(target, vhost)
                .entries(users::contains).stream().map(Entry::put));
        return entries(users::contains).stream()
                .map(Entry::put)
                .filter(change -> !existing.contains(encode(change)))
                .toList();
    }

    /** Returns the changes that delete all queues. A delayed-message exchange must go before its internal queue. */
    List<DefinitionChange> queueDeletions() {
        return Stream.<DefinitionChange>concat(
                        image.exchanges(vhost).values().stream()
                                .filter(DelayQueue::isNeededBy)
                                .map(exchange -> new DeleteExchange(exchange.name(), false)),
                        queues().stream().map(name -> new DeleteQueue(new QueueName(vhost, name))))
                .toList();
    }

    /** Lists the definitions in creation order. Parameters come last, or a max-queues limit could block queues. */
    private List<Entry> entries(Predicate<UserName> users) {
        List<Entry> entries = new ArrayList<>();
        VhostDefinition definition = image.vhost(vhost);
        if (definition != null) {
            entries.add(new Entry(new PutVhost(definition), null));
            entries.add(new Entry(new SetVhostSettings(vhost, image.vhostSettings(vhost)), null));
        }
        image.permissions(vhost).stream()
                .filter(permission -> users.test(permission.user()))
                .forEach(permission -> entries.add(
                        new Entry(new PutPermission(permission), new DeletePermission(permission.user(), vhost))));
        image.topicPermissions(vhost).stream()
                .filter(permission -> users.test(permission.user()))
                .forEach(permission -> entries.add(new Entry(
                        new PutTopicPermission(permission),
                        new DeleteTopicPermission(permission.user(), vhost, permission.exchange()))));
        image.policies(vhost)
                .forEach(
                        (name, policy) -> entries.add(new Entry(new PutPolicy(policy), new DeletePolicy(vhost, name))));
        image.operatorPolicies(vhost)
                .forEach((name, policy) ->
                        entries.add(new Entry(new PutOperatorPolicy(policy), new DeleteOperatorPolicy(vhost, name))));
        addTopology(entries);
        image.parameters(vhost).stream()
                .filter(parameter -> !LegacyReplicationLink.isLegacyLink(parameter))
                .forEach(parameter -> entries.add(new Entry(
                        new PutParameter(parameter),
                        new DeleteParameter(vhost, parameter.component(), parameter.name()))));
        return entries;
    }

    private void addTopology(List<Entry> entries) {
        Set<String> queues = queues();
        image.allQueues(vhost).values().stream()
                .filter(queue -> queues.contains(queue.name().value()))
                .forEach(queue -> entries.add(new Entry(new DeclareQueue(queue, null), new DeleteQueue(queue.name()))));
        image.pauses().forEach((queue, pause) -> {
            if (queue.vhost().equals(vhost) && queues.contains(queue.value())) {
                entries.add(new Entry(new PauseQueue(queue, pause), new ResumeQueue(queue, null)));
            }
        });
        Collection<ExchangeDefinition> exchanges = image.exchanges(vhost).values();
        exchanges.forEach(exchange ->
                entries.add(new Entry(new DeclareExchange(exchange), new DeleteExchange(exchange.name(), false))));
        exchanges.stream()
                .flatMap(exchange -> image.bindingsFrom(exchange.name()).stream())
                .filter(binding -> binding.destination().kind() == Kind.EXCHANGE
                        || queues.contains(binding.destination().name()))
                .forEach(binding -> entries.add(new Entry(new Bind(binding), new Unbind(binding))));
        image.silences(vhost).forEach((key, silence) -> {
            if (key.isExchange() || queues.contains(key.name())) {
                entries.add(
                        new Entry(new DefinitionChange.PutSilence(silence), new DefinitionChange.DeleteSilence(key)));
            }
        });
    }

    private static Set<ByteBuffer> encode(Stream<DefinitionChange> changes) {
        return changes.map(VhostDefinitions::encode).collect(Collectors.toSet());
    }

    static ByteBuffer encode(DefinitionChange change) {
        RecordWriter out = new RecordWriter();
        ChangeCodec.write(out, change);
        return ByteBuffer.wrap(out.toByteArray());
    }
}
