package io.leveret.admin.queue;

import io.leveret.admin.safety.Advice;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.page.Verdicts;
import io.leveret.model.problem.SafetyAdvice;
import io.leveret.model.view.SafetyReason;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A risk that many rows of the queue list share. It is stated once, so that the other problems stand out. */
public record SharedRisk(SafetyReason reason, List<QueueSafety> queues) {
    private static final int MIN_ROWS = 5;

    static List<SharedRisk> of(List<QueueRow> rows) {
        return rows.stream()
                .filter(row -> row.isSafetyNotable() && !row.safety().verdict().isOutage())
                .map(QueueRow::safety)
                .collect(Collectors.groupingBy(QueueSafety::reason, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .filter(entry -> entry.getValue().size() >= MIN_ROWS)
                .map(entry -> new SharedRisk(entry.getKey(), entry.getValue()))
                .toList();
    }

    public Pill verdict() {
        return Verdicts.pill(reason.verdict());
    }

    public String sentence() {
        return queues.size() + " queues on this page have " + SafetyAdvice.finding(reason) + ". "
                + Advice.of(reason, queues.get(0).cluster());
    }
}
