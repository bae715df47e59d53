package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.Plans;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each failure to plan a bridge once, although plans are made again with every change. One thread. */
final class PlanningFailureLogger {
    private static final Logger LOG = LoggerFactory.getLogger(PlanningFailureLogger.class);

    /** One invalid definition can concern every queue. */
    private static final int LINES_MAX = 10;

    /** The reasons of the last plans. */
    private Map<Plans.Subject, String> known = Map.of();

    void note(Plans plans) {
        Map<Plans.Subject, String> now = new HashMap<>();
        int fresh = 0;
        for (Plans.Failure each : plans.failures()) {
            now.put(each.subject(), each.reason());
            if (!each.reason().equals(known.get(each.subject())) && ++fresh <= LINES_MAX) {
                LOG.atError()
                        .setCause(each.cause())
                        .log("{} cannot run: {}", each.subject().shown(), each.reason());
            }
        }
        if (fresh > LINES_MAX) {
            LOG.error("{} more shovels or links cannot run: see their status", fresh - LINES_MAX);
        }
        known = now;
    }
}
