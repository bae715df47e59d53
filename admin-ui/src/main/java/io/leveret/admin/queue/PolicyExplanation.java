package io.leveret.admin.queue;

import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.PolicyReport;
import io.leveret.model.view.PolicyReport.Setting;
import io.leveret.model.view.QueueView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The effective settings of a queue as its page shows them, and the matching policies that do not apply. */
record PolicyExplanation(List<Row> rows, List<Skipped> skipped) {
    /**
     * A policy key and its effective value. {@code link} is empty if the value comes from a queue argument.
     *
     * @param from the source, such as "policy ha", "operator policy cap" or "argument x-message-ttl"
     */
    record Row(String key, String value, String from, String link, String why) {}

    record Skipped(String title, String link, String why) {}

    static PolicyExplanation of(String vhost, PolicyReport report) {
        return new PolicyExplanation(
                report.settings().stream()
                        .map(setting -> new Row(
                                setting.key(),
                                format(setting.value()),
                                setting.source() + " " + setting.name(),
                                link(setting.source(), vhost, setting.name()),
                                setting.note()))
                        .toList(),
                report.policies().stream()
                        .filter(match -> !match.applies())
                        .map(match -> new Skipped(
                                match.kind() + " " + match.name(),
                                link(match.kind(), vhost, match.name()),
                                match.reason()))
                        .toList());
    }

    /** Lists keys and arguments side by side, for a node of release 1.2.0 or earlier, which sends no report. */
    static PolicyExplanation withoutSources(QueueView queue) {
        List<Row> rows = new ArrayList<>();
        Objects.requireNonNullElse(queue.effectivePolicy(), Map.<String, Object>of())
                .forEach((key, value) -> rows.add(new Row(key, format(value), Setting.POLICY, "", "")));
        queue.arguments().forEach((key, value) -> rows.add(new Row(key, format(value), Setting.ARGUMENT, "", "")));
        return new PolicyExplanation(rows, List.of());
    }

    private static String link(String kind, String vhost, String name) {
        return kind.equals(Setting.ARGUMENT)
                ? ""
                : Paths.editPolicy(kind.equals(Setting.POLICY) ? "policies" : "operator-policies", vhost, name);
    }

    private static String format(@Nullable Object value) {
        return value instanceof String text ? text : Json.serialize(value);
    }
}
