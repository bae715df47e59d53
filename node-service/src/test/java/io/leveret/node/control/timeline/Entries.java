package io.leveret.node.control.timeline;

import io.leveret.model.timeline.TimelineEntry;
import java.util.List;

/** Entries for tests. */
final class Entries {
    private Entries() {}

    static TimelineEntry of(String id, long order, String topic, String after) {
        return new TimelineEntry(
                id,
                order,
                order,
                topic,
                new TimelineEntry.Author("ops", "api", "a"),
                new TimelineEntry.Action("save", "policy", "/", "line\nbreak ü, half a pair \ud800."),
                new TimelineEntry.Result("done", null, null, after),
                List.of());
    }

    static TimelineEntry of(String id, long order) {
        return of(id, order, TimelineEntry.SETTINGS, "{}");
    }
}
