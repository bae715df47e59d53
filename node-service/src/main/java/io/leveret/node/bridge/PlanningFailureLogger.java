package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.Plans;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each invalid bridge definition only once, although all are re-evaluated on every change. Not thread-safe. */
final class PlanningFailureLogger {
    private static final Logger LOG = LoggerFactory.getLogger(PlanningFailureLogger.class);

    /** Maximum number of failures logged per pass, since one invalid definition can affect every queue. */
    private static final int MAX_LOGGED = 10;

    /** The failure reason for each bridge definition in the previous call, used to suppress repeated log messages. */
    private Map<Plans.Subject, String> lastReasons = Map.of();

    void logNewFailures(Plans plans) {
        Map<Plans.Subject, String> reasons = new HashMap<>();
        int newFailures = 0;
        for (Plans.Failure failure : plans.failures()) {
            reasons.put(failure.subject(), failure.reason());
            if (!failure.reason().equals(lastReasons.get(failure.subject())) && ++newFailures <= MAX_LOGGED) {
                LOG.atError()
                        .setCause(failure.cause())
                        .log("{} cannot run: {}", failure.subject().displayName(), failure.reason());
            }
        }
        if (newFailures > MAX_LOGGED) {
            LOG.error("{} more shovels or links cannot run: see their status", newFailures - MAX_LOGGED);
        }
        lastReasons = reasons;
    }
}
