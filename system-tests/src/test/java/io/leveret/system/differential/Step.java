package io.leveret.system.differential;

import java.io.IOException;
import java.util.List;

/**
 * One request, or a few that belong together.
 *
 * @param isIsolated whether it leaves nothing behind, so that the sequence can go on after different answers
 */
record Step(String text, boolean isIsolated, Action action) {
    interface Action {
        void run(Session session) throws IOException, InterruptedException;
    }

    Step(String text, Action action) {
        this(text, false, action);
    }

    /** Runs the steps, and deletes what they may have made. */
    static Step isolated(List<Step> steps, String path) {
        return new Step(String.join("; ", steps.stream().map(Step::text).toList()), true, session -> {
            for (Step each : steps) {
                each.action().run(session);
            }
            session.api("DELETE", path, "");
        });
    }
}
