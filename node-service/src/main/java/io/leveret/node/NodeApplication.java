package io.leveret.node;

import io.leveret.node.control.ControlApi;
import io.leveret.node.control.ControlServer;
import io.leveret.node.runtime.FatalFaultHandler;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import io.leveret.model.settings.InvalidSettingsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import io.leveret.node.prometheus.MetricsServer;
import io.leveret.node.runtime.NamedThreads;
import org.springframework.core.NestedExceptionUtils;
import java.util.Objects;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.runtime.SecureRandomness;
import java.security.Security;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.tls.WatchedBundles;
import org.springframework.boot.system.ApplicationPid;
/**
 * The process of a node. It reads the settings from the environment, and runs the HTTP servers and the broker. It has no
 * Spring context, which would take half of the time of a start.
 */
public final class NodeApplication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeApplication.class);

    /** The exit status for unusable settings: EX_CONFIG of sysexits. */
    private static final int EXIT_CONFIG = 78;

    private static final int EXIT_FAILED = 1;
    private static final String NAMES_KEPT_SECONDS = "5";
    private static final String VERSION =
            Objects.requireNonNullElse(NodeApplication.class.getPackage().getImplementationVersion(), "unpackaged");

    private final NodeProcess process;
    private final Opened opened = new Opened();
    private volatile boolean isReady;

    /**
     * Opens the ports for HTTP. They answer in any state of the broker.
     *
     * @throws RuntimeException when a port is taken, or a certificate cannot be used
     */
    NodeApplication(NodeConfig config) {
        TlsSettings tls = config.tls();
        TlsMaterial material = tls == null ? null : opened.add(new WatchedBundles(tls.files())).material();
        process = new NodeProcess(config, new FatalFaultHandler(), VERSION, material, serves -> isReady = serves);
        opened.add(new MetricsServer(config.metrics(), process::metrics));
        opened.add(new ControlServer(
                new InetSocketAddress(config.clusterInterface(), config.self().controlPort()),
                ControlApi.servlet(process, config.secret(), new SystemClock(), new SecureRandomness()),
                () -> isReady));
    }

    /** Returns when the broker accepts clients. The threads of the HTTP servers keep the process alive. */
    @SuppressWarnings("IllegalCatch") // the last place to report in one line why the node cannot start
    public static void main(String[] arguments) {
        forgetAddressesSoon();
        RabbitMqSettings settings;
        NodeConfig config;
        try {
            settings = RabbitMqSettings.read(System.getenv(), RabbitMqSettings.hostName());
            NodeLog.configure(settings.environment().getOrDefault("LEVERET_LOG_LEVEL", "info"));
            config = NodeConfig.fromEnvironment(settings.environment());
        } catch (ConfigException | InvalidSettingsException | IllegalArgumentException e) {
            end(EXIT_CONFIG, e);
            return;
        }
        LOG.info("starting {}: Leveret {} on Java {}", config.nodeName(), VERSION, Runtime.version());
        settings.remarks().forEach(LOG::warn);
        writePid(settings.environment().getOrDefault("LEVERET_PID_FILE", ""));
        try {
            NodeApplication node = new NodeApplication(config);
            NamedThreads.atExit("stop", node::close);
            node.boot();
        } catch (RuntimeException | Error e) {
            end(EXIT_FAILED, NestedExceptionUtils.getMostSpecificCause(e));
        }
        if (settings.environment().containsKey(SystemdNotice.SOCKET)) {
            SystemdNotice.ready();
        }
    }

    /** See {@link NodeProcess#boot}. */
    void boot() {
        process.boot();
    }

    /** Scripts learn from this file that the process exists. */
    private static void writePid(String name) {
        if (name.isBlank()) {
            return;
        }
        File file = new File(name);
        try {
            new ApplicationPid().write(file);
            file.deleteOnExit();
        } catch (IOException e) {
            LOG.warn("LEVERET_PID_FILE: {} cannot be written: {}", name, e.toString());
        }
    }

    /**
     * A container may return with another address, and its name may be looked up before it exists. So names are cached
     * for a short time only.
     */
    private static void forgetAddressesSoon() {
        Security.setProperty("networkaddress.cache.ttl", NAMES_KEPT_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static void end(int status, Throwable cause) {
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        System.err.println("this node cannot start: " + reason.replace('\n', ' '));
        System.exit(status);
    }

    /** Stops the broker as planned, and then closes the ports. */
    @Override
    public void close() {
        process.stopBroker();
        opened.close();
    }
}
