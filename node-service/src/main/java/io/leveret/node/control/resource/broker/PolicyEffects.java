package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueValues;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.PolicyForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.SettingsDiff;
import io.leveret.node.metrics.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Previews the effects of a policy change on queues and exchanges. Covers every queue whose effective policy changes,
 * including those that the policy no longer matches. Not thread-safe.
 */
final class PolicyEffects {
    private static final int MAX_LISTED_QUEUES = 100;
    private static final int MAX_LISTED_CHANGES = 200;

    /** Above this many queues, cached statistics are used, because the UI requests previews as the user types. */
    private static final int MAX_QUEUES_FOR_LIVE_STATS = 5_000;

    private final List<PolicyPreview.QueueChange> changes = new ArrayList<>();
    private int leadersMoved;
    private int mirrorsAdded;
    private int mirrorsDropped;
    private int lessSafeQueues;
    private int blockedQueues;
    private int unsynchronisedQueues;
    private int unmirroredQueues;
    private long bytesToCopy;

    private PolicyEffects() {}

    private record QueueSize(long messages, long bytes) {}

    /** Message and byte counts of a set of queues. */
    private record QueueSizes(QueueValues messages, QueueValues bytes) {
        static QueueSizes read(ClusterView cluster, VhostName vhost, List<String> names) {
            if (names.size() > MAX_QUEUES_FOR_LIVE_STATS) {
                return new QueueSizes(
                        QueueListResource.values(cluster, QueueMeasure.MESSAGES),
                        QueueListResource.values(cluster, QueueMeasure.BYTES));
            }
            // If no queue is affected, skip the requests.
            List<NodeReport> reports = names.isEmpty()
                    ? List.of()
                    : QueueListResource.reports(cluster, new QueueNames(Map.of(vhost.value(), names)));
            return new QueueSizes(
                    QueueListResource.values(reports, QueueMeasure.MESSAGES),
                    QueueListResource.values(reports, QueueMeasure.BYTES));
        }

        /** Returns the queue's size, or null if it has no leader or the leader did not respond. */
        @Nullable
        QueueSize of(QueuePlacement queue) {
            NodeName leader = queue.leader();
            if (leader == null
                    || !queue.isOpened()
                    || !messages.nodes().contains(leader.value())
                    || !bytes.nodes().contains(leader.value())) {
                return null;
            }
            String vhost = queue.queue().vhost().value();
            String name = queue.queue().value();
            return new QueueSize((long) messages.of(vhost, name), (long) bytes.of(vhost, name));
        }
    }

    private record Change(QueueCondition current, QueueCondition next) {
        /** A healthy queue that keeps its mirroring has nothing to report, and needs no request for its size. */
        boolean needsForecast() {
            return !Objects.equals(current.policy().mirroring(), next.policy().mirroring())
                    || current.isUnprotected()
                    || current.hasUnsynchronisedMirror();
        }
    }

    /** Previews a policy change from the cluster metadata before and after it. {@code usage} describes that policy. */
    static PolicyPreview of(
            ClusterView cluster,
            ClusterImage before,
            ClusterImage after,
            PolicyUsage usage,
            SettingsDiff diff,
            List<String> keptByInherit) {
        VhostName vhost = new VhostName(usage.vhost());
        SafetyAnalysis current = new SafetyAnalysis(before);
        SafetyAnalysis next = new SafetyAnalysis(after);
        List<Change> changed = new ArrayList<>();
        for (SettingsDiff.PolicyChange policies : diff.policyChanges()) {
            QueuePlacement placement = after.placement(policies.queue().name());
            if (placement == null) {
                continue;
            }
            Change change = new Change(
                    current.conditionOf(placement, policies.queue(), policies.before()),
                    next.conditionOf(placement, policies.queue(), policies.after()));
            if (change.needsForecast()) {
                changed.add(change);
            }
        }
        QueueSizes sizes = QueueSizes.read(
                cluster,
                vhost,
                changed.stream()
                        .map(change -> change.current().placement().queue().value())
                        .toList());
        PolicyEffects effects = new PolicyEffects();
        changed.forEach(change -> effects.add(change, sizes.of(change.current().placement())));
        return effects.preview(usage, diff, keptByInherit);
    }

    /** Counts the effects on one queue. If {@code knownSize} is null (no response), assumes it has messages. */
    private void add(Change change, @Nullable QueueSize knownSize) {
        boolean isEmpty = knownSize != null && knownSize.messages() == 0;
        PolicyForecast forecast = PolicyForecast.of(change.current(), change.next(), isEmpty);
        blockedQueues += forecast.startsNacking() ? 1 : 0;
        unsynchronisedQueues += forecast.staysUnsynchronised() ? 1 : 0;
        unmirroredQueues += forecast.lacksMirror() ? 1 : 0;
        bytesToCopy += knownSize == null ? 0 : forecast.autoSyncCount() * knownSize.bytes();
        addMoves(
                change.current().placement(),
                forecast.target(),
                change.next().policy().policy());
    }

    private void addMoves(QueuePlacement placement, List<NodeName> after, @Nullable String policy) {
        List<NodeName> before = leaderFirst(placement);
        if (after.isEmpty()
                || (before.size() == after.size()
                        && before.containsAll(after)
                        && before.get(0).equals(after.get(0)))) {
            return;
        }
        long added = after.stream().filter(node -> !before.contains(node)).count();
        mirrorsAdded += (int) added;
        mirrorsDropped +=
                (int) before.stream().filter(node -> !after.contains(node)).count();
        leadersMoved += before.isEmpty() || before.get(0).equals(after.get(0)) ? 0 : 1;
        lessSafeQueues += after.size() < before.size() ? 1 : 0;
        changes.add(new PolicyPreview.QueueChange(placement.queue().value(), policy, names(before), names(after)));
    }

    private static List<NodeName> leaderFirst(QueuePlacement placement) {
        List<NodeName> nodes = new ArrayList<>();
        if (placement.leader() != null) {
            nodes.add(placement.leader());
        }
        nodes.addAll(placement.mirrors());
        return nodes;
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }

    private PolicyPreview preview(PolicyUsage usage, SettingsDiff diff, List<String> keptByInherit) {
        List<SettingsChange> settings = diff.changes();
        int listed = Math.min(settings.size(), MAX_LISTED_CHANGES);
        changes.sort(Comparator.comparingInt(
                change -> change.after().size() - change.before().size()));
        return new PolicyPreview(
                usage.matched(),
                usage.applied(),
                leadersMoved,
                mirrorsAdded,
                mirrorsDropped,
                bytesToCopy,
                lessSafeQueues,
                diff.countAtRisk(changeOf(
                        PolicyKey.MESSAGE_TTL,
                        PolicyKey.MAX_LENGTH,
                        PolicyKey.MAX_LENGTH_BYTES,
                        PolicyKey.OVERFLOW,
                        PolicyKey.DELIVERY_LIMIT)),
                diff.countAtRisk(changeOf(PolicyKey.EXPIRES)),
                blockedQueues,
                diff.countAtRisk(changeOf(
                        PolicyKey.HA_MIN_IN_SYNC, PolicyKey.HA_PROMOTE_ON_FAILURE, PolicyKey.HA_PROMOTE_ON_SHUTDOWN)),
                diff.countAtRisk(lossOf(PolicyKey.DEAD_LETTER_EXCHANGE).or(changeOf(PolicyKey.DEAD_LETTER_STRATEGY))),
                diff.countAtRisk(lossOf(PolicyKey.ALTERNATE_EXCHANGE)),
                unsynchronisedQueues,
                unmirroredQueues,
                usage.ties(),
                changes.subList(0, Math.min(changes.size(), MAX_LISTED_QUEUES)),
                settings.subList(0, listed),
                settings.size() - listed,
                keptByInherit);
    }

    private static Predicate<SettingsChange.KeyChange> changeOf(PolicyKey... keys) {
        return change -> Stream.of(keys).anyMatch(key -> key.key().equals(change.key()));
    }

    private static Predicate<SettingsChange.KeyChange> lossOf(PolicyKey key) {
        return changeOf(key).and(change -> change.after() == null);
    }
}
