package io.leveret.node.clients;

import io.leveret.model.Networks;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.tls.TlsProtocols;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of all protocols of a node, without and with TLS, and what their connections share. */
public final class ClientServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
    private static final int BACKLOG = 1024;
    /**
     * A read is large enough for many messages. Each socket is read once in a batch, and a consumer may be sent more than
     * that. So a fast publisher cannot outrun a consumer by taking the time of their loop.
     */
    private static final RecvByteBufAllocator RECEIVE_BUFFER_ALLOCATOR =
            new AdaptiveRecvByteBufAllocator(1 << 10, 2 << 10, 128 << 10).maxMessagesPerRead(1);

    /** A TLS handshake that takes longer is given up. */
    private static final int TLS_HANDSHAKE_TIMEOUT_SECONDS = 5;

    private final ServerLimits limits;
    private final String ownerPrefix;
    private final BrokerServices services;
    private final EventLoops loops;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    private final ConnectionRegistry registry;

    private final AdmissionController admission;
    private final AcceptLimit acceptLimit = AcceptLimit.ofProcess();
    private final List<ClientProtocol> protocols = new ArrayList<>();
    private final List<Channel> listeners = new ArrayList<>();
    private final Set<Integer> failedPorts = ConcurrentHashMap.newKeySet();
    private int tlsPort;
    private volatile boolean isSuspended;

    /** @param ownerPrefix of the ids of connections; it differs for each start of each node, so that they are unique */
    public ClientServer(
            ServerLimits limits,
            String ownerPrefix,
            BrokerServices services,
            EventLoops loops,
            NodeClock clock,
            FaultHandler faultHandler) {
        this.limits = limits;
        this.ownerPrefix = ownerPrefix;
        this.services = services;
        this.loops = loops;
        this.clock = clock;
        this.faultHandler = faultHandler;
        this.admission =
                new AdmissionController(limits, services.permissions(), services.usage(), ownerPrefix.hashCode());
        this.registry = new ConnectionRegistry(admission);
    }

    /** Adds a protocol, before {@link #start}. */
    public synchronized void addProtocol(ClientProtocol protocol) {
        protocols.add(protocol);
    }

    public BrokerServices services() {
        return services;
    }

    public NodeClock clock() {
        return clock;
    }

    public ServerLimits limits() {
        return limits;
    }

    String nextOwnerId() {
        return ownerPrefix + "/" + registry.nextSerial();
    }

    /** The estimated heap of all connections, channels and consumers. Any thread. */
    public long clientHeapBytes() {
        return admission.heapBytes();
    }

    /** Lets clients take only the heap that definitions of this size leave. */
    public void shareHeapWith(LongSupplier definitionBytes) {
        admission.limitHeap(
                () -> HeapBudget.CLIENTS.limitGivenUsage(definitionBytes.getAsLong(), HeapBudget.heapBytes()));
    }

    /** The connections of this server. */
    public ConnectionRegistry connections() {
        return registry;
    }

    /**
     * Starts the listeners. Blocks until their ports are bound; not for event loops.
     *
     * @return the last port without TLS; 0 when there is none
     */
    public synchronized int start() {
        int port = 0;
        failedPorts.clear();
        for (ClientProtocol protocol : protocols) {
            if (Networks.ALL.equals(protocol.proxies())) {
                LOG.warn(
                        "the PROXY protocol is on, and whoever reaches the {} ports can claim any client address. List your proxies in LEVERET_TRUSTED_PROXIES",
                        protocol.names().logName());
            }
            for (InetSocketAddress address : protocol.addresses()) {
                port = listen(protocol, address, null);
            }
            TlsConfig tls = protocol.tls();
            if (tls != null) {
                tls.addresses().forEach(address -> tlsPort = listen(protocol, address, tls));
            }
        }
        return port;
    }

    /**
     * Closes the ports of a server that listens, or opens them again. Connections stay. Blocks; not for event loops.
     *
     * @throws IllegalStateException when a port is taken; all stay closed then
     */
    public synchronized void setSuspended(boolean suspend) {
        if (suspend && !listeners.isEmpty()) {
            closeListeners();
            isSuspended = true;
            LOG.warn(
                    "{} listeners are suspended: run resume_listeners to accept connections again",
                    protocols.stream()
                            .map(protocol -> protocol.names().logName())
                            .collect(Collectors.joining(" and ")));
        } else if (!suspend && isSuspended) {
            start();
            isSuspended = false;
        }
    }

    /** Whether an {@linkplain ClientProtocol#isOptional optional} protocol could not open this port. Any thread. */
    public boolean failedToBind(int port) {
        return failedPorts.contains(port);
    }

    /** Whether an operator has closed the ports. */
    public boolean isSuspended() {
        return isSuspended;
    }

    /** The last port with TLS; 0 before {@link #start}, and when TLS is not configured. */
    public int tlsPort() {
        return tlsPort;
    }

    private int listen(ClientProtocol protocol, InetSocketAddress address, @Nullable TlsConfig tls) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.group())
                .channel(EventLoops.serverChannelType())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, RECEIVE_BUFFER_ALLOCATOR)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel socket) {
                        acceptLimit.onAccepted(socket);
                        Networks proxies = protocol.proxies();
                        if (proxies == null) {
                            addHandlers(socket, protocol, tls);
                        } else {
                            socket.pipeline()
                                    .addLast(new ProxyProtocolHandler(
                                            proxies, () -> addHandlers(socket, protocol, tls)));
                        }
                    }
                });
        ChannelFuture bindFuture = bootstrap.bind(address).awaitUninterruptibly();
        if (!bindFuture.isSuccess()) {
            ListenException error = new ListenException(protocol.names().logName(), address, bindFuture.cause());
            if (!protocol.isOptional()) {
                closeListeners();
                throw error;
            }
            LOG.warn("{}. The node runs without this port until you restart it", error.getMessage());
            failedPorts.add(address.getPort());
            return 0;
        }
        Channel listener = bindFuture.channel();
        listeners.add(listener);
        acceptLimit.add(listener);
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        LOG.info("listening for {}{} on port {}", protocol.names().logName(), tls == null ? "" : " with TLS", port);
        return port;
    }

    private void addHandlers(Channel socket, ClientProtocol protocol, @Nullable TlsConfig tls) {
        if (tls != null) {
            socket.pipeline().addLast(tlsHandler(tls)).addLast(new TlsHandshakeHandler());
        }
        protocol.addHandlers(socket.pipeline());
        socket.pipeline()
                .addLast(new SocketHandler(executor -> protocol.open(socket, executor, this), loops, faultHandler));
    }

    private static SslHandler tlsHandler(TlsConfig tls) {
        SSLEngine engine = tls.contextSupplier().get().createSSLEngine();
        engine.setUseClientMode(false);
        TlsProtocols.restrict(engine);
        engine.setEnabledProtocols(tls.versions().toArray(String[]::new));
        switch (tls.clientCertificates()) {
            case REQUIRED -> engine.setNeedClientAuth(true);
            case OPTIONAL -> engine.setWantClientAuth(true);
            default -> engine.setWantClientAuth(false);
        }
        SslHandler handler = new SslHandler(engine, tls.handshakeExecutor());
        handler.setHandshakeTimeout(TLS_HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return handler;
    }

    /** Stops listening. Open connections stay; {@link ConnectionRegistry#closeAll} closes them. */
    @Override
    public synchronized void close() {
        isSuspended = false;
        closeListeners();
    }

    private void closeListeners() {
        listeners.forEach(acceptLimit::remove);
        listeners.forEach(channel -> channel.close().syncUninterruptibly());
        listeners.clear();
    }
}
