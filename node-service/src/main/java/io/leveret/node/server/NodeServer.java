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
    private final CloseStack resources = new CloseStack();
    private volatile boolean isReady;

    /**
     * Opens the ports for HTTP. They answer in any state of the broker.
     *
     * @throws RuntimeException when a port is taken, or a certificate cannot be used
     */
    public NodeServer(NodeConfig config) {
        prepareDataDirectory(config);
        FaultHandler faultHandler = new FatalFaultHandler();
        TlsSettings tls = config.tls();
        TlsMaterial material = tls == null
                ? null
                : resources.add(new TlsFileWatcher(tls.files(), faultHandler)).material();
        process = new NodeProcess(config, faultHandler, VERSION, material, ready -> isReady = ready);
        resources.add(new MetricsServer(config.metrics(), process::metrics, process::setAsideMessageCount));
        startControlServer(config, tls != null && tls.isClusterTls() ? material : null, faultHandler);
    }

    private void startControlServer(NodeConfig config, @Nullable TlsMaterial tls, FaultHandler faultHandler) {
        InetSocketAddress address =
                new InetSocketAddress(config.clusterInterface(), config.self().controlPort());
        InetAddress loopback = InetAddress.getLoopbackAddress();
        ControlTls controlTls = new ControlTls(tls, config.isTlsRequired());
        PeerControlClient peers = new PeerControlClient(
                new ControlSignature(config.secret()),
                new SystemClock(),
                new SecureRandomness(),
                controlTls.isRequired());
        ReadinessMonitor readinessMonitor = resources.add(new ReadinessMonitor(process, peers, faultHandler));
        ControlServer server = resources.add(new ControlServer(
                tls == null ? address : new InetSocketAddress(loopback, 0),
                ControlApi.servlet(process, config.secret(), new SystemClock(), new SecureRandomness(), controlTls),
                () -> isReady && !refusesClients() && readinessMonitor.isReady()));
        if (tls != null) {
            resources.add(new TlsTerminatingProxy(
                    address, new InetSocketAddress(loopback, server.port()), tls, faultHandler));
        }

        resources.add(new PortMonitor(new PortCheck(process, peers, controlTls), faultHandler));
    }

    /** Before the ports open: asked meanwhile, this node would seem to belong to another cluster than its converted peers. */
    private static void prepareDataDirectory(NodeConfig config) {
        DataUpgrade upgrade = ComponentSettings.dataUpgrade(config);
        try {
            if (config.standby() == null && upgrade.isRequired()) {
                new DataDirectory(config.dataDirectory(), null).runWithLock(upgrade::run);
            }
            // The checks before a start read the Raft log. A standby has no such checks, and gets its data later.
            if (config.standby() == null && config.isSecretChanged()) {
                new DataDirectory(config.dataDirectory(), null)
                        .runWithLock(() -> ComponentSettings.of(config, config.dataDirectory(), VERSION, null)
                                .adoptSecret(config.dataDirectory()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean refusesClients() {
        ControlContext context = process.context();
        return context != null
                && (context.listeners().isSuspended()
                        || context.store().cluster().isDraining(context.store().localNode()));
    }

    /** See {@link NodeProcess#boot}. */
    public void boot() {
        process.boot();
    }

    /** Stops the broker as planned, and then closes the ports. */
    @Override
    public void close() {
        process.stopBroker();
        resources.close();
    }

    /** Closes all at once, and tells no other node. */
    public void abandon() {
        process.abandon();
        resources.close();
    }
}
