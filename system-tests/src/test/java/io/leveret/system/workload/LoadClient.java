package io.leveret.system.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client of one node that writes down all that it does. It has one connection at a time. Its timer opens the next one
 * when the last is closed.
 */
public abstract class LoadClient implements AutoCloseable {
    private static final int TICK_MILLIS = 25;
    private static final int HEARTBEAT_SECONDS = 6;

    private final BrokerCluster cluster;
    private final String name;
    private final ScheduledExecutorService timer;
    final int node;
    private volatile @Nullable Connection connection;
    private int sessions;

    /** @param kind the beginning of its name, which the node's number follows */
    LoadClient(BrokerCluster cluster, String kind, int node) {
        this.cluster = cluster;
        this.name = kind + node;
        this.node = node;
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name));
    }

    public final void start() {
        start(TICK_MILLIS);
    }

    /** @param tickMillis the time between two turns */
    public final void start(int tickMillis) {
        timer.scheduleWithFixedDelay(this::turn, 0, tickMillis, TimeUnit.MILLISECONDS);
    }

    private void turn() {
        try {
            if (connection == null || !connection.isOpen()) {
                sessions++;
                connection = connect();
                begin(connection.createChannel(), name + "." + sessions);
            }
            work();
        } catch (Exception e) {
            // The node is down, cut off or about to start. The next turn tries again.
            if (connection != null) {
                connection.abort(1_000);
            }
        }
    }

    private Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(node));
        factory.setPort(cluster.amqpPort(node));
        factory.setAutomaticRecoveryEnabled(false);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setConnectionTimeout(5_000);
        factory.setHandshakeTimeout(10_000);
        factory.setChannelRpcTimeout(30_000);
        factory.setExceptionHandler(new DefaultExceptionHandler() {
            @Override
            public void handleUnexpectedConnectionDriverException(Connection broken, Throwable cause) {
                // Broken connections are the aim of these tests. A line for each would bury the report.
            }
        });
        return factory.newConnection(name);
    }

    /** Prepares a new channel. @param channelName is new, too */
    abstract void begin(Channel channel, String channelName) throws IOException;

    /** Called all the time while there is a connection. */
    abstract void work() throws IOException;

    final boolean isConnected() {
        return connection != null && connection.isOpen();
    }

    @Override
    public final void close() {
        timer.shutdownNow();
        if (connection != null) {
            connection.abort(1_000);
        }
    }
}
