package io.leveret.node.bridge;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets bridges publish and consume on this node directly, without an AMQP connection. The owner ids of their exclusive
 * queues start with {@code ownerPrefix}, which consists of the node name and its restart counter. The executor is an
 * event loop.
 */
record LocalBroker(
        VirtualHosts vhosts,
        Permissions permissions,
        Supplier<String> clusterName,
        String ownerPrefix,
        SerialExecutor executor) {

    private static final long TIMEOUT_SECONDS = 30;

    /** Returns a copy for one bridge, whose tasks run on the given executor. */
    LocalBroker withExecutor(SerialExecutor bridgeExecutor) {
        return new LocalBroker(vhosts, permissions, clusterName, ownerPrefix, bridgeExecutor);
    }

    PermissionChecker checkerFor(@Nullable Creator user) {
        return new PermissionChecker(permissions, user);
    }

    long nextSerial() {
        return vhosts.nextSerial();
    }

    VirtualHost vhost(VhostName name) throws BridgeException {
        VirtualHost vhost = await(vhosts.lookUp(name));
        if (vhost == null) {
            throw new BridgeException("vhost '" + name + "' does not exist");
        }
        return vhost;
    }

    /** Blocks until a broker operation completes, and converts its failure to a {@link BridgeException}. */
    static <T extends @Nullable Object> T await(CompletionStage<T> stage) throws BridgeException {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | CompletionException e) {
            throw new BridgeException(Causes.describe(e));
        } catch (TimeoutException e) {
            throw new BridgeException(
                    Causes.timedOut("request to the local cluster", Duration.ofSeconds(TIMEOUT_SECONDS)));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new BridgeException("this node is stopping");
        }
    }
}
