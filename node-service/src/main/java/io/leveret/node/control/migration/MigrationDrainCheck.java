package io.leveret.node.control.migration;

import io.leveret.model.NodeName;
import io.leveret.model.view.MigrationView;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves that the cluster that is left is empty. A broker does not count the messages that a bridge holds, so the last
 * count is taken while all bridges are closed. One thread, which it blocks.
 */
final class MigrationDrainCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationDrainCheck.class);
    private static final String SUSPENSION = "node/migration/suspension";
    private static final String FOLLOW = "node/migration/follow";
    /** The bridges start again by themselves if the node that asked has failed. */
    private static final Duration SUSPENDED_MAX = Duration.ofMinutes(2);

    private static final long CLOSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);
    private static final long PAUSE_MILLIS = 100;
    /** The other broker lists a closed connection for a moment. */
    private static final int COUNTS_MAX = 4;

    private final ResourceContext resources;
    private final MigrationStatus status;
    private final NodeClock clock;

    MigrationDrainCheck(ResourceContext resources, MigrationStatus status, NodeClock clock) {
        this.resources = resources;
        this.status = status;
        this.clock = clock;
    }

    void addTo(Routes routes) {
        routes.add("PUT", SUSPENSION, request -> suspend())
                .add("DELETE", SUSPENSION, request -> resume())
                .add("POST", FOLLOW, request -> follow());
    }

    private HandlerResponse follow() {
        return HandlerResponse.of(resources.scope().bridges().migrationRounds().runNow());
    }

    private HandlerResponse suspend() {
        resources.scope().bridges().suspendMigration(SUSPENDED_MAX);
        long begin = clock.nanoTime();
        do {
            pause(PAUSE_MILLIS);
            if (clock.nanoTime() - begin > CLOSED_NANOS_MAX) {
                throw unfinished("the bridges on " + resources.scope().store().localNode() + " did not close in time");
            }
        } while (resources.scope().bridges().here().stream()
                .anyMatch(each -> BridgeManager.isSuspendable(each.plan())));
        return HandlerResponse.done();
    }

    private HandlerResponse resume() {
        resources.scope().bridges().suspendMigration(Duration.ZERO);
        return HandlerResponse.done();
    }

    private static void pause(long millis) {
        try {
            Pause.millis(millis);
        } catch (InterruptedException e) {
            Interruption.keep();
            throw ControlApiException.unavailable("this node is shutting down. Repeat the command on another one");
        }
    }

    /** Why the cluster that is left cannot be stopped; null if this view shows no reason. */
    static @Nullable String objection(MigrationView view, boolean isIgnoringClients) {
        return view.error() != null
                ? "whether anything is left is unknown: " + view.error()
                : MigrationBacklog.objection(
                        view.queues(), isIgnoringClients ? 0 : view.clients().size());
    }

    /**
     * Runs the end if nothing is left, and refuses otherwise.
     *
     * @param end gets the last view
     */
    HandlerResponse whenEmpty(
            Migration migration, boolean isIgnoringClients, Function<MigrationView, HandlerResponse> end) {
        // While messages are left the bridges stay open, because a requeue counts against a delivery limit.
        refuseFor(objection(status.view(migration, false), isIgnoringClients));
        List<NodeName> others = resources.cluster().others();
        follow();
        others.forEach(each -> tell(each, "POST", FOLLOW));
        long begin = clock.nanoTime();
        try {
            suspend();
            others.forEach(each -> tell(each, "PUT", SUSPENSION));
            MigrationView view = emptyTwice(migration, isIgnoringClients);
            if (clock.nanoTime() - begin > SUSPENDED_MAX.toNanos()) {
                throw unfinished(
                        "counting the remaining messages timed out after " + SUSPENDED_MAX.toSeconds() + " seconds");
            }
            return end.apply(view);
        } finally {
            resume();
            others.forEach(this::resume);
        }
    }

    /** The queues are asked in turn, so one count can miss a message that is dead-lettered from one to another. */
    private MigrationView emptyTwice(Migration migration, boolean isIgnoringClients) {
        boolean wasEmpty = false;
        for (int count = 1; ; count++) {
            MigrationView view = status.view(migration, true);
            String objection = objection(view, isIgnoringClients);
            if (objection == null && wasEmpty) {
                return view;
            } else if (count >= COUNTS_MAX - 1) {
                refuseFor(objection);
            }
            wasEmpty = objection == null;
            pause(5 * PAUSE_MILLIS);
        }
    }

    private void resume(NodeName node) {
        try {
            tell(node, "DELETE", SUSPENSION);
        } catch (ControlApiException e) {
            LOG.warn(
                    "the bridges on {} start again within {} seconds: {}", node, SUSPENDED_MAX.toSeconds(), e.reason());
        }
    }

    private void tell(NodeName node, String method, String route) {
        int answer = resources
                .cluster()
                .forward(node, method, "/" + route, new byte[0])
                .status();
        if (answer >= 300) {
            throw unfinished(
                    answer == 404
                            ? "node " + node + " runs an older release. Upgrade it first"
                            : "node " + node + " responded with " + answer);
        }
    }

    private static void refuseFor(@Nullable String objection) {
        if (objection != null) {
            throw unfinished(objection);
        }
    }

    private static ControlApiException unfinished(String reason) {
        return ControlApiException.badRequest(
                "the migration is not finished: " + reason + ". See 'leveretctl migrate status'");
    }
}
