package io.leveret.admin.queue;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.PageQuery;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.QueueValues;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The filters of the queue list, and the links that select them.
 *
 * @param diagnoses the rank of each queue's diagnosis
 */
record QueueFilters(List<QueueSafety> groups, QueueValues diagnoses) {
    private static final String DIAGNOSIS = "diagnosis";
    private static final String POLICY = "policy";

    /** A link that filters the list. Its label ends with the number of matching queues. */
    record Link(Pill pill, String href, boolean isCurrent) {}

    /** Returns the links for all queues, and for each condition that some queue is in. */
    List<Link> links(ClusterState cluster, PageQuery query) {
        String current = PageQuery.toQueryString(query.without("sort dir page page_size"));
        List<Link> links = new ArrayList<>();
        links.add(new Link(Pill.of("", "All " + Formats.number(count(Map.of()))), "?", current.isEmpty()));
        for (DiagnosisKind kind : DiagnosisKind.values()) {
            // Queues that are down or paused have their own links below.
            if (kind.isFoundByLeader() && kind != DiagnosisKind.PAUSED) {
                addLink(links, current, Pill.of("warn", kind.label()), DIAGNOSIS, kind.word());
            }
        }
        for (Verdict verdict : Verdict.values()) {
            if (!verdict.isFine()) {
                addLink(links, current, Verdicts.pill(verdict), "safety", verdict.word());
            }
        }
        addLink(links, current, Pill.of("busy", "Syncing"), "mirror", "syncing");
        addLink(links, current, Pill.of("bad", "Mirror down"), "mirror", "down");
        addLink(links, current, Pill.of("warn", "Paused"), "deliveries", "paused");
        addLink(links, current, Pill.of("", "Internal"), "kind", "internal");
        groups.stream()
                .map(group -> String.valueOf(group.queue().leader()))
                .distinct()
                .sorted()
                .forEach(node -> addLink(
                        links, current, new Pill("", cluster.shortName(node) + " leads", node), "leader", node));
        if (!query.value(POLICY).isEmpty()) {
            String text = "Policy " + query.value(POLICY) + " " + Formats.number(count(query.parameters()));
            links.add(new Link(Pill.of("", text), "?" + current, true));
        }
        return links;
    }

    private void addLink(List<Link> links, String current, Pill label, String parameter, String value) {
        Map<String, String> parameters = Map.of(parameter, value);
        String query = PageQuery.toQueryString(parameters);
        long count = count(parameters);
        if (count > 0 || current.equals(query)) {
            Pill pill = new Pill(label.kind(), label.text() + " " + Formats.number(count), label.title());
            links.add(new Link(pill, "?" + query, current.equals(query)));
        }
    }

    private long count(Map<String, String> parameters) {
        return groups.stream()
                .filter(group -> matches(group, parameters))
                .mapToLong(group -> parameters.containsKey(DIAGNOSIS)
                        ? group.names().stream()
                                .filter(matcher(group, parameters))
                                .count()
                        : group.count())
                .sum();
    }

    /** Returns the test for the names of a group's queues. {@code diagnosis} is the word for a kind, or "any". */
    Predicate<String> matcher(QueueSafety group, Map<String, String> parameters) {
        boolean matches = matches(group, parameters);
        String wanted = parameters.get(DIAGNOSIS);
        if (!matches || wanted == null) {
            return name -> matches;
        }
        DiagnosisKind wantedKind = DiagnosisKind.of(wanted);
        if (group.verdict() == Verdict.DOWN) {
            return name -> wantedKind == null || wantedKind == DiagnosisKind.DOWN;
        }
        return name -> {
            double rank = diagnoses.of(group.queue().vhost(), name);
            return rank > 0 && (wantedKind == null || DiagnosisKind.ofRank(rank) == wantedKind);
        };
    }

    private static boolean matches(QueueSafety group, Map<String, String> parameters) {
        if (parameters.containsKey("deliveries") && group.queue().pause() == null) {
            return false;
        }
        String policy = parameters.getOrDefault(POLICY, "");
        QueueView queue = group.queue();
        if (!policy.isEmpty()
                && !(queue.policies().contains(policy)
                        && queue.vhost().equals(parameters.getOrDefault("in", queue.vhost())))) {
            return false;
        }
        // Internal queues are normally listed separately, but filters for problems include them, as they hold data.
        if (Stream.of("safety", "reason", "leader", "mirror", DIAGNOSIS, POLICY).noneMatch(parameters::containsKey)) {
            return QueueKind.of(group.queue().name()).isInternal() == "internal".equals(parameters.get("kind"));
        }
        String safety = parameters.get("safety");
        if (safety != null && !group.verdict().name().equalsIgnoreCase(safety)) {
            return false;
        }
        String reason = parameters.get("reason");
        if (reason != null
                && group.reasons().stream()
                        .noneMatch(candidate -> candidate.name().equalsIgnoreCase(reason))) {
            return false;
        }
        String leader = parameters.get("leader");
        if (leader != null && !group.isLedBy(leader)) {
            return false;
        }
        String mirror = parameters.get("mirror");
        if (mirror == null) {
            return true;
        }
        return mirror.equals("down") ? group.hasMirrorDown() : group.isSyncing();
    }
}
