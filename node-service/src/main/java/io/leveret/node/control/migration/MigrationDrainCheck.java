package io.leveret.node.control.migration;

import io.leveret.model.NodeName;
import io.leveret.model.api.Operation;
import io.leveret.model.api.PeerOperations;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that the cluster being migrated from is empty. Queue lengths exclude messages in transit on the migration's
 * bridges, so the final count is taken with all bridges closed. Not thread-safe; blocks the caller.
 */
final class MigrationDrainCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationDrainCheck.class);
    /** Suspended migration bridges resume after this time, in case the node that suspended them has failed. */
    private static final Duration MAX_SUSPENSION = Duration.ofMinutes(2);

    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(12);
    private static final long POLL_INTERVAL_MILLIS = 100;
    /** Limit on checks for remaining messages and clients. RabbitMQ briefly keeps listing a closed connection. */
    private static final int MAX_COUNT_ATTEMPTS = 4;

    private final ResourceContext resources;
    private final MigrationStatus status;
    private final NodeClock clock;
    private final Supplier<BridgeManager> bridges;

    MigrationDrainCheck(
            ResourceContext resources, MigrationStatus status, NodeClock clock, Supplier<BridgeManager> bridges) {
        this.resources = resources;
        this.status = status;
        this.clock = clock;
        this.bridges = bridges;
    }

    void addTo(Routes routes) {
        routes.add(PeerOperations.SUSPEND_MIGRATION, request -> suspend())
                .add(PeerOperations.RESUME_MIGRATION, request -> resume())
                .add(PeerOperations.SYNC_MIGRATION, request -> syncDefinitions());
    }

    private HandlerResponse syncDefinitions() {
        return HandlerResponse.ok(bridges.get().migrationSync().runNow());
    }

    private HandlerResponse suspend() {
        bridges.get().suspendMigration(MAX_SUSPENSION);
        long startNanos = clock.nanoTime();
        do {
            sleep(POLL_INTERVAL_MILLIS);
            if (clock.nanoTime() - startNanos > CLOSE_TIMEOUT_NANOS) {
                throw notFinished("the bridges on " + resources.store().localNode() + " did not close in time");
            }
        } while (bridges.get().localBridges().stream().anyMatch(bridge -> BridgeManager.isSuspendable(bridge.plan())));
        return HandlerResponse.noContent();
    }

    private HandlerResponse resume() {
        bridges.get().suspendMigration(Duration.ZERO);
        return HandlerResponse.noContent();
    }

    private static void sleep(long millis) {
        try {
            Pause.sleepMillis(millis);
        } catch (InterruptedException e) {
            Interruption.restore();
            throw ControlApiException.unavailable("this node is shutting down. Repeat the command on another one");
        }
    }

    /** Returns the reason why the old cluster cannot be stopped yet, or null if it can. */
    static @Nullable String blockingReason(MigrationView view, boolean ignoreClients) {
        return view.error() != null
                ? "whether anything is left is unknown: " + view.error()
                : MigrationBacklog.blockingReason(
                        view.queues(), ignoreClients ? 0 : view.clients().size());
    }

    /** Runs {@code action} on the final migration status if no messages or clients remain, and throws otherwise. */
    HandlerResponse finishIfEmpty(
            Migration migration, boolean ignoreClients, Function<MigrationView, HandlerResponse> action) {
        // Check first with the bridges open: closing them requeues messages, which counts against delivery limits.
        rejectIfBlocked(blockingReason(status.view(migration, false), ignoreClients));
        List<NodeName> otherNodes = resources.cluster().otherLiveNodes();
        syncDefinitions();
        otherNodes.forEach(node -> callNode(node, PeerOperations.SYNC_MIGRATION));
        long startNanos = clock.nanoTime();
        try {
            suspend();
            otherNodes.forEach(node -> callNode(node, PeerOperations.SUSPEND_MIGRATION));
            MigrationView view = confirmEmpty(migration, ignoreClients);
            if (clock.nanoTime() - startNanos > MAX_SUSPENSION.toNanos()) {
                throw notFinished(
                        "counting the remaining messages timed out after " + MAX_SUSPENSION.toSeconds() + " seconds");
            }
            return action.apply(view);
        } finally {
            resume();
            otherNodes.forEach(this::resume);
        }
    }

    /**
     * Waits until the old cluster is found empty twice in a row. Queues are counted one by one, so a single pass can
     * miss a message that is being dead-lettered from one queue to another.
     */
    private MigrationView confirmEmpty(Migration migration, boolean ignoreClients) {
        boolean wasEmpty = false;
        for (int attempt = 1; ; attempt++) {
            MigrationView view = status.view(migration, true);
            String blockingReason = blockingReason(view, ignoreClients);
            if (blockingReason == null && wasEmpty) {
                return view;
            } else if (attempt >= MAX_COUNT_ATTEMPTS - 1) {
                rejectIfBlocked(blockingReason);
            }
            wasEmpty = blockingReason == null;
            sleep(5 * POLL_INTERVAL_MILLIS);
        }
    }

    private void resume(NodeName node) {
        try {
            callNode(node, PeerOperations.RESUME_MIGRATION);
        } catch (ControlApiException e) {
            LOG.warn(
                    "the bridges on {} start again within {} seconds: {}",
                    node,
                    MAX_SUSPENSION.toSeconds(),
                    e.reason());
        }
    }

    private void callNode(NodeName node, Operation<?> operation) {
        int code = resources
                .cluster()
                .forward(node, operation.method(), operation.path(), new byte[0])
                .status();
        if (code >= 300) {
            throw notFinished(
                    code == 404
                            ? "node " + node + " runs an older release. Upgrade it first"
                            : "node " + node + " responded with " + code);
        }
    }

    private static void rejectIfBlocked(@Nullable String blockingReason) {
        if (blockingReason != null) {
            throw notFinished(blockingReason);
        }
    }

    private static ControlApiException notFinished(String reason) {
        return ControlApiException.badRequest(
                "the migration is not finished: " + reason + ". See 'leveretctl migrate status'");
    }
}
