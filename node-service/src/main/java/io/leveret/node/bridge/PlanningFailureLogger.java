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
    private static final int MAX_LOGGED_FAILURES = 10;

    /** The reasons of the last plans. */
    private Map<Plans.Subject, String> previousReasons = Map.of();

    void logNewFailures(Plans plans) {
        Map<Plans.Subject, String> currentReasons = new HashMap<>();
        int newFailures = 0;
        for (Plans.Failure failure : plans.failures()) {
            currentReasons.put(failure.subject(), failure.reason());
            if (!failure.reason().equals(previousReasons.get(failure.subject()))
                    && ++newFailures <= MAX_LOGGED_FAILURES) {
                LOG.atError()
                        .setCause(failure.cause())
                        .log("{} cannot run: {}", failure.subject().displayName(), failure.reason());
            }
        }
        if (newFailures > MAX_LOGGED_FAILURES) {
            LOG.error("{} more shovels or links cannot run: see their status", newFailures - MAX_LOGGED_FAILURES);
        }
        previousReasons = currentReasons;
    }
}
