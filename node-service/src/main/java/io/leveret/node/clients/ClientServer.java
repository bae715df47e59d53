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
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's plain and TLS listeners for all protocols, and holds the state that their connections share. */
public final class ClientServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
    private static final int BACKLOG = 1024;
    /**
     * Reads many messages at a time, but only once per socket and event loop iteration. An iteration can send more than
     * that to a consumer, so a fast publisher cannot starve a consumer on the same loop.
     */
    private static final RecvByteBufAllocator READ_ALLOCATOR =
            new AdaptiveRecvByteBufAllocator(1 << 10, 2 << 10, 128 << 10).maxMessagesPerRead(1);

    private static final int TLS_HANDSHAKE_TIMEOUT_SECONDS = 5;

    private final ServerLimits limits;
    private final String ownerPrefix;
    private final BrokerServices services;
    private final EventLoops loops;
    private final NodeClock clock;
    private final FaultHandler faultHandler;
    private final ConnectionRegistry registry;

    private final AdmissionController admission;
    private final List<ClientProtocol> protocols = new ArrayList<>();
    private final ClientListeners listeners = new ClientListeners();
    private int tlsPort;

    /** {@code ownerPrefix} is the prefix of all connection ids. It must be unique to this run of this node. */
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

    /** Adds a protocol. Must be called before {@link #start}. */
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

    /** Returns the estimated heap use of all connections, channels and consumers. May be called from any thread. */
    public long clientHeapBytes() {
        return admission.heapBytes();
    }

    /** Limits clients to the heap not used by the definitions. {@code usedBytes} supplies the definitions' size. */
    public void shareHeapWith(LongSupplier usedBytes) {
        admission.limitHeap(() -> HeapBudget.CLIENTS.limitGivenUsage(usedBytes.getAsLong(), HeapBudget.heapBytes()));
    }

    public ConnectionRegistry connections() {
        return registry;
    }

    public ClientListeners listeners() {
        return listeners;
    }

    /** Binds the ports, and returns the last non-TLS port, or 0. Blocks, so never call it on an event loop. */
    public synchronized int start() {
        int port = 0;
        for (ClientProtocol protocol : protocols) {
            if (Networks.ALL.equals(protocol.proxies())) {
                LOG.warn(
                        "the PROXY protocol is enabled, so anyone who can reach the {} ports can claim any client address. List your proxies in LEVERET_TRUSTED_PROXIES",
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

    /** Returns the last port bound with TLS, or 0 before {@link #start} or if TLS is not configured. */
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
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, READ_ALLOCATOR)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel socket) {
                        listeners.acceptLimit().onAccepted(socket);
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
                close();
                throw error;
            }
            LOG.warn("{}. The node runs without this port until you restart it", error.getMessage());
            return 0;
        }
        Channel listener = bindFuture.channel();
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        listeners.add(protocol, address, bootstrap, listener);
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

    /** Stops listening. Existing connections stay open until {@link ConnectionRegistry#closeAll} is called. */
    @Override
    public synchronized void close() {
        listeners
                .setSuspended(ClientListeners.Suspension.SHUTDOWN, true)
                .toCompletableFuture()
                .join();
    }
}
