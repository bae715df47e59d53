package io.leveret.node.control.resource.cluster;

import io.leveret.model.Majority;
import io.leveret.model.view.MemberView;
import io.leveret.node.cluster.metadata.MetadataSummary;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Detects that a cluster's members cannot form a majority although they respond, as after all disks were restored from
 * different snapshots, and names the node to force. Deterministic.
 */
final class ForceBootAdvisor {
    private static final Comparator<MetadataSummary> RECENCY = Comparator.comparingInt(MetadataSummary::generation)
            .thenComparingLong(MetadataSummary::term)
            .thenComparingLong(MetadataSummary::index)
            // Messages do not advance the log, but a node has kept its vote only if no peer has seen more of it.
            .thenComparing(MetadataSummary::canVote);

    private ForceBootAdvisor() {}

    /** Whether the member has responded as one of this cluster. */
    static boolean isPresent(MemberView member) {
        return member.state() != null && !List.of("unreachable", "foreign").contains(member.state());
    }

    /**
     * Returns the members with what they really wait for. They are unchanged if a present member has no summary, or if
     * the majority is merely down, because it may then serve behind a partition.
     *
     * @param summaries by node name
     */
    static List<MemberView> advise(List<MemberView> members, Map<String, MetadataSummary> summaries) {
        List<MemberView> present =
                members.stream().filter(ForceBootAdvisor::isPresent).toList();
        if (!present.stream().allMatch(member -> summaries.containsKey(member.name()))) {
            return members;
        }
        List<String> witnesses = present.stream()
                .filter(member -> "witness".equals(member.role()))
                .map(MemberView::name)
                .toList();
        Map.Entry<String, MetadataSummary> newest = summaries.entrySet().stream()
                .filter(entry -> entry.getValue().hasMetadata() && !witnesses.contains(entry.getKey()))
                .max(Map.Entry.<String, MetadataSummary>comparingByValue(RECENCY)
                        .thenComparing(Map.Entry.comparingByKey()))
                .orElse(null);
        List<String> withoutVote = summaries.entrySet().stream()
                .filter(entry -> !entry.getValue().canVote())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        if (newest == null
                || withoutVote.isEmpty()
                || summaries.size() - withoutVote.size()
                        >= Majority.of(newest.getValue().voters())) {
            return members;
        }
        List<String> absent = members.stream()
                .filter(member -> !isPresent(member))
                .map(MemberView::name)
                .toList();
        List<String> reason = List.of(describe(newest.getKey(), withoutVote, absent));
        return members.stream()
                .map(member -> isPresent(member)
                        ? member.found(String.valueOf(member.state()), member.version(), reason)
                        : member)
                .toList();
    }

    private static String describe(String newest, List<String> withoutVote, List<String> absent) {
        String cause = withoutVote + " cannot vote with outdated or missing data";
        return absent.isEmpty()
                ? "force_boot on " + newest + ", which has the newest data, because " + cause
                        + ". Run stop_app, force_boot and start_app there"
                : absent + ", because " + cause + ". Only if they are permanently lost, use force_boot on " + newest
                        + ", which has the newest data of the others";
    }
}
