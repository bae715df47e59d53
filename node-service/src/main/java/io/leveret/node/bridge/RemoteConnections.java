package io.leveret.node.bridge;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.TrustEverythingTrustManager;
import com.rabbitmq.client.impl.Frame;
import io.leveret.node.broker.message.Message;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NamedThreads;
import io.leveret.node.tls.ClientTls;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to other brokers. Ends with the same address and connection name share one, because a migration has
 * thousands of them. Any thread; opening a connection blocks.
 */
final class RemoteConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteConnections.class);
    private static final Pattern PASSWORD = Pattern.compile("[a-z]++://[^/:@]*+:([^/@]*+)@");
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int HEARTBEAT_SECONDS = 10;
    /** RabbitMQ allows 2047 channels. Each end has one, and another one for a moment when it declares something. */
    private static final int SHARERS_MAX = 1_000;
    /** The class id, the weight and the body size, before the properties of a content header. */
    private static final int BEFORE_PROPERTIES = 12;

    private static final int CALLBACK_THREADS = 4;
    private static final int CLOSE_MILLIS_MAX = 1_000;
    private static final int PERSISTENT = 2;

    private final ExecutorService callbacks;
    private final Map<Key, Shared> open = new HashMap<>();

    RemoteConnections() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                CALLBACK_THREADS,
                CALLBACK_THREADS,
                1,
                TimeUnit.MINUTES,
                // Bound: the deliveries that the prefetch of each bridge allows.
                new LinkedBlockingQueue<>(),
                new NamedThreads("bridge-callbacks"));
        threads.allowCoreThreadTimeOut(true);
        this.callbacks = threads;
    }

    private record Key(String uri, String name) {}

    /** A connection that is open, or is being opened by the first that wants it. */
    private static final class Shared {
        final CompletableFuture<Connection> connection = new CompletableFuture<>();
        int sharers;

        /** Whether it has failed, or has broken since. */
        boolean isOver() {
            return connection.isDone()
                    && (connection.isCompletedExceptionally()
                            || !connection.join().isOpen());
        }
    }

    /** A channel, and a part of its connection. */
    final class Lease implements AutoCloseable {
        private final Shared shared;
        private final Channel channel;

        private Lease(Shared shared, Channel channel) {
            this.shared = shared;
            this.channel = channel;
        }

        Channel channel() {
            return channel;
        }

        /** Closes the channel, and the connection if nobody shares it. Does not wait for an answer for long. */
        @Override
        public void close() {
            quietly(channel);
            leave(shared);
        }
    }

    /**
     * Connects, with one channel.
     *
     * @param name what the other broker shows as the name of the connection
     */
    Lease open(BrokerAddress address, String name) throws BridgeException {
        Shared shared;
        boolean isFirst;
        synchronized (open) {
            Shared known = open.get(new Key(address.uri(), name));
            isFirst = known == null || known.isOver() || known.sharers >= SHARERS_MAX;
            shared = isFirst || known == null ? new Shared() : known;
            open.put(new Key(address.uri(), name), shared);
            shared.sharers++;
        }
        try {
            if (isFirst) {
                connect(address, name, shared.connection);
            }
            Channel channel = await(shared.connection).createChannel();
            if (channel == null) {
                throw new BridgeException("the other broker allows no more channels");
            }
            return new Lease(shared, channel);
        } catch (BridgeException e) {
            leave(shared);
            throw e;
        } catch (IOException | ShutdownSignalException e) {
            leave(shared);
            throw new BridgeException(reason(e));
        }
    }

    private void connect(BrokerAddress address, String name, CompletableFuture<Connection> result) {
        try {
            result.complete(connect(address, name));
        } catch (BridgeException e) {
            result.completeExceptionally(e);
        } finally {
            // After an error those that share it must not wait for ever.
            result.cancel(false);
        }
    }

    private static Connection await(CompletableFuture<Connection> connection) throws BridgeException {
        try {
            return connection.get();
        } catch (ExecutionException e) {
            throw new BridgeException(reason(e.getCause() == null ? e : e.getCause()));
        } catch (CancellationException e) {
            throw new BridgeException("the connection cannot be opened: see the log of the node");
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new BridgeException("this node is stopping");
        }
    }

    private Connection connect(BrokerAddress address, String name) throws BridgeException {
        try {
            return factory(address, callbacks).newConnection(name);
        } catch (PossibleAuthenticationFailureException e) {
            throw new BridgeException("the user or the password is wrong");
        } catch (UnknownHostException e) {
            throw new BridgeException("the host name has no address");
        } catch (IOException | ShutdownSignalException e) {
            throw new BridgeException(reason(e));
        } catch (TimeoutException e) {
            throw new BridgeException("no answer within " + CONNECT_MILLIS_MAX / 1000 + " seconds");
        } catch (URISyntaxException | GeneralSecurityException | IllegalArgumentException e) {
            // The message may quote the password.
            throw new BridgeException(
                    "the address cannot be used: " + e.getClass().getSimpleName());
        }
    }

    private void leave(Shared shared) {
        boolean isUnused;
        synchronized (open) {
            isUnused = --shared.sharers == 0;
            if (isUnused) {
                open.values().remove(shared);
            }
        }
        if (isUnused && shared.connection.isDone() && !shared.connection.isCompletedExceptionally()) {
            shared.connection.join().abort(CLOSE_MILLIS_MAX);
        }
    }

    /** Closes a channel that may be closed already. */
    static void quietly(Channel channel) {
        try {
            channel.abort();
        } catch (IOException | ShutdownSignalException e) {
            LOG.debug("a channel was closed already", e);
        }
    }

    /** The name that the broker gives itself; empty when it gives none. */
    static String clusterName(Channel channel) {
        Object name = channel.getConnection().getServerProperties().get("cluster_name");
        return name == null ? "" : name.toString();
    }

    /** Ends the threads for callbacks. The bridges close their channels themselves. */
    @Override
    public void close() {
        callbacks.shutdown();
    }

    static ConnectionFactory factory(BrokerAddress address, ExecutorService callbacks)
            throws URISyntaxException, GeneralSecurityException, IOException {
        ConnectionFactory factory = new ConnectionFactory();
        HostUri uri = HostUri.parse(withEncodedColons(address.uri().replaceFirst("\\?.*", "")));
        factory.setUri(uri.rest());
        factory.setHost(uri.host());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setConnectionTimeout(CONNECT_MILLIS_MAX);
        factory.setHandshakeTimeout(CONNECT_MILLIS_MAX);
        factory.setRequestedHeartbeat(number(address.options().get("heartbeat"), HEARTBEAT_SECONDS));
        factory.setThreadFactory(new NamedThreads("bridge-socket"));
        factory.setSharedExecutor(callbacks);
        if (factory.isSSL()) {
            secure(factory, address.options());
        }
        return factory;
    }

    /** A password may have colons. The client library would refuse it, and quote it in its error. */
    private static String withEncodedColons(String uri) {
        Matcher password = PASSWORD.matcher(uri);
        return password.lookingAt()
                ? uri.substring(0, password.start(1))
                        + password.group(1).replace(":", "%3A")
                        + uri.substring(password.end(1))
                : uri;
    }

    private static int number(@Nullable String text, int otherwise) {
        return text != null && text.matches("[0-9]{1,6}") ? Integer.parseInt(text) : otherwise;
    }

    private static void secure(ConnectionFactory factory, Map<String, String> options)
            throws GeneralSecurityException, IOException {
        boolean isVerified = "verify_peer".equals(options.get("verify"));
        factory.useSslProtocol(ClientTls.context(
                path(options.get("cacertfile")),
                path(options.get("certfile")),
                path(options.get("keyfile")),
                isVerified ? null : new TrustEverythingTrustManager()));
        if (isVerified) {
            factory.enableHostnameVerification();
        }
    }

    private static @Nullable Path path(@Nullable String file) {
        return file == null ? null : Path.of(file);
    }

    /** What went wrong, in the words of the other broker if it gave a reason. */
    static String reason(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof ShutdownSignalException signal) {
                return reason(signal);
            }
        }
        return thrown.getMessage() == null ? thrown.getClass().getSimpleName() : thrown.getMessage();
    }

    private static String reason(ShutdownSignalException signal) {
        Method method = signal.getReason();
        if (method instanceof AMQP.Connection.Close close) {
            return close.getReplyText();
        } else if (method instanceof AMQP.Channel.Close close) {
            return close.getReplyText();
        }
        return signal instanceof AlreadyClosedException || signal.getCause() == null
                ? "the connection is closed"
                : "the connection broke: " + signal.getCause().getMessage();
    }

    /** Whether the other broker has refused an operation because something does not exist. */
    static boolean isNotFound(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof ShutdownSignalException signal
                    && signal.getReason() instanceof AMQP.Channel.Close close) {
                return close.getReplyCode() == AMQP.NOT_FOUND;
            }
        }
        return false;
    }

    /** The message of a delivery. */
    static Message message(String exchange, String routingKey, AMQP.BasicProperties properties, byte[] body) {
        try {
            Frame frame = properties.toFrame(0, body.length);
            byte[] payload = frame.getPayload();
            byte[] header = Arrays.copyOfRange(payload, BEFORE_PROPERTIES, payload.length);
            Integer mode = properties.getDeliveryMode();
            return new Message(exchange, routingKey, header, body, mode != null && mode == PERSISTENT);
        } catch (IOException e) {
            throw new UncheckedIOException("properties that were read cannot be written", e);
        }
    }

    static AMQP.BasicProperties properties(Message message) {
        // The client library reads weight and body size before the properties.
        byte[] encoded = new byte[BEFORE_PROPERTIES - 2 + message.header().length];
        System.arraycopy(message.header(), 0, encoded, BEFORE_PROPERTIES - 2, message.header().length);
        try {
            return new AMQP.BasicProperties(new DataInputStream(new ByteArrayInputStream(encoded)));
        } catch (IOException e) {
            throw new UncheckedIOException("accepted properties cannot be read", e);
        }
    }
}
