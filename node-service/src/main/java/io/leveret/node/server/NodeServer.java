package io.leveret.node.server;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.config.TlsSettings;
import io.leveret.node.control.ControlApi;
import io.leveret.node.control.ReadinessMonitor;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.TlsTerminatingProxy;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.ports.PortMonitor;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.metrics.prometheus.MetricsServer;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.FatalFaultHandler;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.tls.TlsFileWatcher;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.upgrade.DataUpgrade;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@link NodeProcess} with its certificates and its HTTP servers. */
public final class NodeServer implements AutoCloseable {
    public static final String VERSION =
            Objects.requireNonNullElse(NodeServer.class.getPackage().getImplementationVersion(), "unpackaged");

    private final NodeProcess process;
    private final CloseStack opened = new CloseStack();
    private volatile boolean isReady;

    /**
     * Opens the ports for HTTP. They answer in any state of the broker.
     *
     * @throws RuntimeException when a port is taken, or a certificate cannot be used
     */
    public NodeServer(NodeConfig config) {
        prepareData(config);
        FaultHandler faults = new FatalFaultHandler();
        TlsSettings tls = config.tls();
        TlsMaterial material = tls == null
                ? null
                : opened.add(new TlsFileWatcher(tls.files(), faults)).material();
        process = new NodeProcess(config, faults, VERSION, material, serves -> isReady = serves);
        opened.add(new MetricsServer(config.metrics(), process::metrics, process::messagesSetAside));
        serveControl(config, tls != null && tls.isForCluster() ? material : null, faults);
    }

    private void serveControl(NodeConfig config, @Nullable TlsMaterial tls, FaultHandler faults) {
        InetSocketAddress address =
                new InetSocketAddress(config.clusterInterface(), config.self().controlPort());
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ControlTls offered = new ControlTls(tls, config.isTlsRequired());
        PeerControlClient peers = new PeerControlClient(
                new ControlSignature(config.secret()), new SystemClock(), new SecureRandomness(), offered.isRequired());
        ReadinessMonitor links = opened.add(new ReadinessMonitor(process, peers, faults));
        ControlServer server = opened.add(new ControlServer(
                tls == null ? address : new InetSocketAddress(loopback, 0),
                ControlApi.servlet(process, config.secret(), new SystemClock(), new SecureRandomness(), offered),
                () -> isReady && !refusesClients() && links.isReady()));
        if (tls != null) {
            opened.add(new TlsTerminatingProxy(address, new InetSocketAddress(loopback, server.port()), tls, faults));
        }

        opened.add(new PortMonitor(new PortCheck(process, peers, offered), faults));
    }

    /** Before the ports open: asked meanwhile, this node would seem to belong to another cluster than its converted peers. */
    private static void prepareData(NodeConfig config) {
        DataUpgrade upgrade = ComponentSettings.upgrade(config);
        try {
            if (config.standby() == null && upgrade.isDue()) {
                new DataDirectory(config.data(), null).change(upgrade::run);
            }
            // The checks before a start read the Raft log. A standby has no such checks, and gets its data later.
            if (config.standby() == null && config.isSecretChanged()) {
                new DataDirectory(config.data(), null)
                        .change(() -> ComponentSettings.of(config, config.data(), VERSION, null)
                                .adoptSecret(config.data()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean refusesClients() {
        ControlContext scope = process.scope();
        return scope != null
                && (scope.listeners().areSuspended()
                        || scope.store().cluster().isDraining(scope.store().localNode()));
    }

    /** See {@link NodeProcess#boot}. */
    public void boot() {
        process.boot();
    }

    /** Stops the broker as planned, and then closes the ports. */
    @Override
    public void close() {
        process.stopBroker();
        opened.close();
    }

    /** Closes all at once, and tells no other node. */
    public void abandon() {
        process.abandon();
        opened.close();
    }
}
