package io.leveret.node.server;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.config.TlsSettings;
import io.leveret.node.control.ReadinessMonitor;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.TlsTerminatingProxy;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.ports.PortMonitor;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.prometheus.MetricsServer;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.FatalFaultHandler;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.Worker;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.upgrade.DataUpgrade;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link NodeProcess} together with its TLS certificates and HTTP servers. It wires them by hand for a fast
 * start, but keeps Tomcat for its limits and timeouts.
 */
public final class NodeServer implements AutoCloseable {
    public static final String VERSION =
            Objects.requireNonNullElse(NodeServer.class.getPackage().getImplementationVersion(), "unpackaged");

    private static final long ADDRESS_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeProcess process;
    private final PeerControlClient peers;
    private final CloseStack resources = new CloseStack();
    private volatile boolean isReady;

    /** Opens the HTTP ports, which work even if the broker is stopped. Throws if a port or certificate is unusable. */
    public NodeServer(NodeConfig config) {
        prepareDataDirectory(config);
        FaultHandler faultHandler = new FatalFaultHandler();
        TlsSettings tls = config.tls();
        TlsMaterial material = tls == null
                ? null
                : resources.add(new TlsFileWatcher(tls.files(), faultHandler)).material();
        process = new NodeProcess(config, faultHandler, VERSION, material, ready -> isReady = ready);
        peers = new PeerControlClient(
                new ControlSignature(config.secret()),
                new SystemClock(),
                new SecureRandomness(),
                config.isTlsRequired());
        resources.add(new MetricsServer(
                config.metrics(), process::metrics, process::setAsideMessageCount, this::clockOffsets));
        startControlServer(config, tls != null && tls.isClusterTls() ? material : null, faultHandler);
    }

    private void startControlServer(NodeConfig config, @Nullable TlsMaterial tls, FaultHandler faultHandler) {
        InetSocketAddress address =
                new InetSocketAddress(config.clusterInterface(), config.self().controlPort());
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ControlTls controlTls = new ControlTls(tls, config.isTlsRequired());
        ReadinessMonitor readiness = resources.add(new ReadinessMonitor(this::clusterView, faultHandler));
        ControlServer server = resources.add(new ControlServer(
                tls == null ? address : new InetSocketAddress(loopback, 0),
                new ControlApi(process::components)
                        .servlet(process, config.secret(), new SystemClock(), new SecureRandomness(), controlTls),
                () -> isReady && !refusesClients() && readiness.isReady()));
        Consumer<InetSocketAddress> rebind = server::rebind;
        if (tls != null) {
            TlsTerminatingProxy proxy = resources.add(new TlsTerminatingProxy(
                    address, new InetSocketAddress(loopback, server.port()), tls, faultHandler));
            rebind = proxy::rebind;
        }
        if (!config.clusterAddress().isLoopback()) {
            monitorAddresses(config, rebind, faultHandler);
        }
        resources.add(new PortMonitor(new PortCheck(process, peers, controlTls), faultHandler));
    }

    /** Follows changes of this node's address, and of those of its peers. */
    private void monitorAddresses(NodeConfig config, Consumer<InetSocketAddress> rebind, FaultHandler faultHandler) {
        ListenAddressMonitor monitor = new ListenAddressMonitor(config.clusterAddress(), ip -> {
            rebind.accept(new InetSocketAddress(ip, config.self().controlPort()));
            config.clusterAddress().update(ip);
            process.onAddressChanged();
        });
        Worker.Step step = () -> {
            monitor.poll();
            if (config.standby() == null) {
                process.peerAddresses().poll();
            }
            return ADDRESS_POLL_NANOS;
        };
        resources.add(Worker.start("addresses", step, faultHandler));
    }

    /**
     * Upgrades the data directory. This must precede opening the ports, or the node would appear to its upgraded peers
     * to belong to a different cluster.
     */
    private static void prepareDataDirectory(NodeConfig config) {
        DataUpgrade upgrade = ComponentSettings.dataUpgrade(config);
        try {
            if (config.standby() == null && upgrade.isRequired()) {
                new DataDirectory(config.dataDirectory(), null).runWithLock(upgrade::run);
            }
            // Apply a changed secret before startup reads the Raft log. A standby does not own its data yet.
            if (config.standby() == null && config.isSecretChanged()) {
                new DataDirectory(config.dataDirectory(), null)
                        .runWithLock(() -> ComponentSettings.of(config, config.dataDirectory(), VERSION, null)
                                .adoptSecret(config.dataDirectory()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the clock offsets that the requests of the {@link PortMonitor} have measured. */
    private Map<String, Long> clockOffsets() {
        ClusterView cluster = clusterView();
        return cluster == null ? Map.of() : cluster.clockOffsets();
    }

    private @Nullable ClusterView clusterView() {
        BrokerComponents broker = process.components();
        return broker == null ? null : broker.clusterView(peers);
    }

    private boolean refusesClients() {
        BrokerComponents broker = process.components();
        return broker != null
                && (broker.listeners.isSuspended()
                        || broker.deps
                                .store()
                                .cluster()
                                .isDraining(broker.deps.store().localNode()));
    }

    /** See {@link NodeProcess#boot}. */
    public void boot() {
        process.boot();
    }

    /** Stops the broker gracefully, and then closes the ports. */
    @Override
    public void close() {
        process.stopBroker();
        resources.close();
    }

    /** Closes everything immediately, without notifying other nodes. */
    public void abandon() {
        process.abandon();
        resources.close();
    }
}
