package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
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
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutOperatorPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutPolicy;
import io.leveret.node.broker.definitions.DefinitionChange.PutTopicPermission;
import io.leveret.node.broker.definitions.DefinitionChange.PutUser;
import io.leveret.node.broker.definitions.DefinitionChange.PutVhost;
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
 * The definitions of one vhost that follow to a passive cluster, and the changes that make another image equal to them.
 * Exclusive queues and the parts of a {@link LegacyReplicationLink} stay where they are. Definitions are compared by their encoding,
 * because arguments may have arrays. Pure.
 */
record VhostDefinitions(DefinitionsImage image, VhostName vhost) {
    /** Release 1.0.0 cannot read a grant. So in a snapshot it is inside a global parameter, which no follower copies. */
    private static final String WRAPPER = "with-grant";

    /** @param remove null if the definition can only be replaced */
    private record Entry(DefinitionChange put, @Nullable DefinitionChange remove) {
        boolean isImmutable() {
            return put instanceof DeclareQueue || put instanceof DeclareExchange;
        }
    }

    /** It has all users, so that the passive side can tell a deleted user from one who has lost a permission. */
    DefinitionsSnapshot snapshot() {
        List<DefinitionChange> changes = new ArrayList<>();
        image.users().keySet().forEach(user -> changes.addAll(ofUser(user, DefinitionsImage.EMPTY)));
        for (Entry each : entries(user -> true)) {
            PutParameter readable = withoutGrant(each.put);
            changes.add(readable == null ? each.put : readable);
            if (readable != null) {
                String whole =
                        Base64.getEncoder().encodeToString(encoded(each.put).array());
                changes.add(new PutGlobalParameter(WRAPPER, whole));
            }
        }
        RecordWriter out = new RecordWriter();
        out.putList(changes, ChangeCodec::write);
        return DefinitionsSnapshot.of(out.toByteArray());
    }

    private static DefinitionChange unwrapped(DefinitionChange change) {
        return change instanceof PutGlobalParameter global && global.name().equals(WRAPPER)
                ? ChangeCodec.read(new RecordReader(Base64.getDecoder().decode(String.valueOf(global.value()))))
                : change;
    }

    /** The parameter of an external author, with an author who has no rights. Null for any other change. */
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
        try {
            DefinitionsImage image = DefinitionsImage.EMPTY;
            for (DefinitionChange each : new RecordReader(snapshot.bytes()).getList(ChangeCodec::read)) {
                image = unwrapped(each).applyTo(image).image();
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
                .filter(each -> !each.isExclusive() && each.kind() != QueueKind.STANDBY)
                .map(each -> each.name().value())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Those who have permissions in the vhost. */
    Set<UserName> users() {
        Set<UserName> users = new TreeSet<>();
        image.permissions(vhost).forEach(each -> users.add(each.user()));
        image.topicPermissions(vhost).forEach(each -> users.add(each.user()));
        return users;
    }

    /** What gives the user the same password, tags and limits in the other image. */
    List<DefinitionChange> ofUser(UserName name, DefinitionsImage other) {
        List<DefinitionChange> changes = new ArrayList<>();
        UserDefinition user = image.user(name);
        if (user != null && !user.equals(other.user(name))) {
            changes.add(new PutUser(user));
        }
        Set<String> limits = new TreeSet<>(image.userLimits(name).keySet());
        limits.addAll(other.userLimits(name).keySet());
        for (String limit : limits) {
            Object value = image.userLimits(name).get(limit);
            if (!Objects.equals(value, other.userLimits(name).get(limit))) {
                changes.add(new SetUserLimit(name, limit, value instanceof Number number ? number.longValue() : null));
            }
        }
        return changes;
    }

    /** What the other image has too much. @param users whose permissions count */
    List<DefinitionChange> removals(DefinitionsImage other, Set<UserName> users) {
        List<Entry> wanted = entries(users::contains);
        Set<ByteBuffer> puts = encoded(wanted.stream().map(Entry::put));
        Set<ByteBuffer> replaced = encoded(
                wanted.stream().filter(each -> !each.isImmutable()).flatMap(each -> Stream.ofNullable(each.remove)));
        List<DefinitionChange> removals = new ArrayList<>();
        for (Entry each : new VhostDefinitions(other, vhost).entries(users::contains)) {
            if (each.remove != null && !puts.contains(encoded(each.put)) && !replaced.contains(encoded(each.remove))) {
                removals.add(each.remove);
            }
        }
        Collections.reverse(removals);
        return removals;
    }

    /** What the other image lacks once the {@link #removals} are made. */
    List<DefinitionChange> additions(DefinitionsImage other, Set<UserName> users) {
        Set<ByteBuffer> there = encoded(new VhostDefinitions(other, vhost)
                .entries(users::contains).stream().map(Entry::put));
        return entries(users::contains).stream()
                .map(Entry::put)
                .filter(each -> !there.contains(encoded(each)))
                .toList();
    }

    /** What deletes all queues. A delay queue goes with its exchange. */
    List<DefinitionChange> withoutQueues() {
        return Stream.<DefinitionChange>concat(
                        image.exchanges(vhost).values().stream()
                                .filter(DelayQueue::isNeededBy)
                                .map(each -> new DeleteExchange(each.name(), false)),
                        queues().stream().map(each -> new DeleteQueue(new QueueName(vhost, each))))
                .toList();
    }

    /** In the order of their creation. Parameters come last, because a limit may be below the number of queues. */
    private List<Entry> entries(Predicate<UserName> users) {
        List<Entry> all = new ArrayList<>();
        VhostDefinition definition = image.vhost(vhost);
        if (definition != null) {
            all.add(new Entry(new PutVhost(definition), null));
            all.add(new Entry(new SetVhostSettings(vhost, image.vhostSettings(vhost)), null));
        }
        image.permissions(vhost).stream()
                .filter(each -> users.test(each.user()))
                .forEach(each -> all.add(new Entry(new PutPermission(each), new DeletePermission(each.user(), vhost))));
        image.topicPermissions(vhost).stream()
                .filter(each -> users.test(each.user()))
                .forEach(each -> all.add(new Entry(
                        new PutTopicPermission(each), new DeleteTopicPermission(each.user(), vhost, each.exchange()))));
        image.policies(vhost)
                .forEach((name, each) -> all.add(new Entry(new PutPolicy(each), new DeletePolicy(vhost, name))));
        image.operatorPolicies(vhost)
                .forEach((name, each) ->
                        all.add(new Entry(new PutOperatorPolicy(each), new DeleteOperatorPolicy(vhost, name))));
        addTopology(all);
        image.parameters(vhost).stream()
                .filter(each -> !LegacyReplicationLink.isOne(each))
                .forEach(each -> all.add(
                        new Entry(new PutParameter(each), new DeleteParameter(vhost, each.component(), each.name()))));
        return all;
    }

    private void addTopology(List<Entry> all) {
        Set<String> queues = queues();
        image.allQueues(vhost).values().stream()
                .filter(each -> queues.contains(each.name().value()))
                .forEach(each -> all.add(new Entry(new DeclareQueue(each, null), new DeleteQueue(each.name()))));
        Collection<ExchangeDefinition> exchanges = image.exchanges(vhost).values();
        exchanges.forEach(
                each -> all.add(new Entry(new DeclareExchange(each), new DeleteExchange(each.name(), false))));
        exchanges.stream()
                .flatMap(each -> image.bindingsFrom(each.name()).stream())
                .filter(each -> each.destination().kind() == Kind.EXCHANGE
                        || queues.contains(each.destination().name()))
                .forEach(each -> all.add(new Entry(new Bind(each), new Unbind(each))));
    }

    private static Set<ByteBuffer> encoded(Stream<DefinitionChange> changes) {
        return changes.map(VhostDefinitions::encoded).collect(Collectors.toSet());
    }

    static ByteBuffer encoded(DefinitionChange change) {
        RecordWriter out = new RecordWriter();
        ChangeCodec.write(out, change);
        return ByteBuffer.wrap(out.toByteArray());
    }
}
