package io.leveret.system.routing;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Recoverable;
import com.rabbitmq.client.RecoveryListener;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An application on the Java client with all its defaults, including automatic connection and topology recovery. It knows only one
 * node, and so stays there during a fault. It works in steps on its own thread.
 */
abstract class RecoveringClient implements AutoCloseable {
    final String name;
    final RoutingHistory history;
    private final ConnectionFactory factory = new ConnectionFactory();
    private final ScheduledExecutorService executor;
    private volatile @Nullable Connection connection;
    private volatile boolean isRecovering;
    private volatile boolean isStopped;
    private @Nullable Future<?> steps;
    private @Nullable Channel channel;

    RecoveringClient(String name, BrokerCluster cluster, int node, RoutingHistory history) {
        this.name = name;
        this.history = history;
        factory.setHost(cluster.host(node));
        factory.setPort(cluster.amqpPort(node));
        executor = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name));
    }

    final void start(int stepMillis) {
        steps = executor.scheduleWithFixedDelay(this::tryStep, 0, stepMillis, TimeUnit.MILLISECONDS);
    }

    private synchronized void tryStep() {
        try {
            if (connection == null) {
                connect();
            }
            if (isConnected()) {
                if (channel == null || !channel.isOpen()) {
                    channel = replace(channel);
                    onChannelOpened(channel);
                    declareExchanges(channel);
                }
                step(channel);
            }
        } catch (IOException | TimeoutException | ShutdownSignalException e) {
            // The library recovers a lost connection, and the next step replaces a channel that the broker has closed.
            System.out.println(name + ": " + (e.getCause() == null ? e : e.getCause()));
        }
    }

    private void connect() throws IOException, TimeoutException {
        Connection opened = factory.newConnection(name);
        ((Recoverable) opened).addRecoveryListener(new RecoveryListener() {
            @Override
            public void handleRecoveryStarted(Recoverable recoverable) {
                // Waits for the current step. A publish on a half-recovered channel would get the wrong sequence
                // number.
                synchronized (RecoveringClient.this) {
                    isRecovering = true;
                    onConnectionLost();
                }
            }

            @Override
            public void handleRecovery(Recoverable recoverable) {
                isRecovering = false;
            }
        });
        connection = opened;
    }

    private static void declareExchanges(Channel channel) throws IOException {
        for (Exchange each : Exchange.values()) {
            if (each != Exchange.DEFAULT) {
                channel.exchangeDeclare(each.amqpName, each.type, each.isDurable);
            }
        }
    }

    /** Opens a channel, and keeps the library from recovering the closed one. */
    final Channel replace(@Nullable Channel closed) throws IOException {
        if (closed != null) {
            closed.abort();
        }
        return connection.createChannel();
    }

    final void bind(Channel on, Binding binding) throws IOException {
        RoutingHistory.Request<Binding> request = history.onBind(binding, name, System.nanoTime());
        on.queueBind(binding.queue(), binding.exchange().amqpName, binding.key());
        request.acknowledge(System.nanoTime());
    }

    /** Called for each channel that {@link #step} gets, but not when the library recovers it. */
    void onChannelOpened(Channel opened) throws IOException {}

    void onConnectionLost() {}

    abstract void step(Channel on) throws IOException;

    final boolean isConnected() {
        return connection != null && connection.isOpen() && !isRecovering;
    }

    /** Ends publishes and changes of the topology. Consumers continue. */
    final void stop() {
        isStopped = true;
    }

    final boolean isStopped() {
        return isStopped;
    }

    /** @throws IllegalStateException if a bug in the client has ended its steps */
    @Override
    public final void close() {
        boolean hasFailed = steps != null && steps.isDone();
        executor.shutdownNow();
        if (connection != null) {
            connection.abort(1_000);
        }
        if (hasFailed) {
            try {
                steps.get();
            } catch (ExecutionException | InterruptedException e) {
                throw new IllegalStateException(name + " has failed", e);
            }
        }
    }
}
