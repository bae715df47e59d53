package io.leveret.node;

import io.leveret.model.Causes;
import io.leveret.model.server.AnyHostName;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.NodeHost;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.config.ConfigException;
import io.leveret.node.config.MqttSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.config.PortAssigner;
import io.leveret.node.config.StompSettings;
import io.leveret.node.log.NodeLog;
import io.leveret.node.runtime.FatalFaultHandler;
import io.leveret.node.runtime.HeapShrinker;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NamedThreadFactory;
import io.leveret.node.server.NodeServer;
import io.leveret.node.server.SystemdNotifier;
import io.leveret.node.server.lifecycle.AdminPort;
import java.io.File;
import java.io.IOException;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.system.ApplicationPid;
import org.springframework.core.NestedExceptionUtils;

/**
 * The entry point of a node process. Reads the settings from the environment, and runs the HTTP servers and the broker.
 * It uses no Spring context, which would account for half of the startup time.
 */
public final class NodeApplication {
    private static final Logger LOG = LoggerFactory.getLogger(NodeApplication.class);

    /** The exit status for unusable settings: EX_CONFIG of sysexits. */
    private static final int EXIT_CONFIG = 78;

    private static final int EXIT_FAILED = 1;
    private static final String DNS_CACHE_TTL_SECONDS = "5";

    /** System property that the Docker image sets when it runs the node and the admin server in one container. */
    private static final String HAS_ADMIN_PROPERTY = "leveret.has.admin";

    private static final int ADMIN_TIMEOUT_SECONDS = 180;

    private NodeApplication() {}

    /** Starts the node, and returns once it accepts clients. The HTTP server threads keep the process alive. */
    @SuppressWarnings("IllegalCatch") // top-level handler that reports any startup failure in one line
    public static void main(String[] args) {
        shortenDnsCaching();
        AnyHostName.acceptInTls();
        RabbitMqSettings settings;
        NodeConfig config;
        try {
            NodeHost host = NodeHost.select(System.getenv());
            settings = RabbitMqSettings.read(System.getenv(), host.name(), NodeApplication::validateProtocols);
            NodeLog.configure(
                    settings.environment().getOrDefault("LEVERET_LOG_LEVEL", "info"),
                    settings.environment().getOrDefault("LEVERET_LOG_FILE", ""));
            host.warning().ifPresent(LOG::warn);
            settings.remarks().forEach(LOG::warn);
            config = PortAssigner.configure(settings.environment());
        } catch (ConfigException | InvalidSettingsException | IllegalArgumentException e) {
            // DNS or the network may recover, and systemd does not restart a node after EXIT_CONFIG.
            exitWithError(e instanceof ConfigException invalid && invalid.isTransient() ? EXIT_FAILED : EXIT_CONFIG, e);
            return;
        }
        LOG.info("starting {}: Leveret {} on Java {}", config.nodeName(), NodeServer.VERSION, Runtime.version());
        writePid(settings.environment().getOrDefault("LEVERET_PID_FILE", ""));
        try {
            if (config.limits().warmUpMessages() > 0) {
                Training.warmUp(config.limits().warmUpMessages());
            }
            HeapShrinker.start(new FatalFaultHandler());
            NodeServer node = new NodeServer(config);
            NamedThreadFactory.addShutdownHook("stop", node::close);
            node.boot();
        } catch (RuntimeException | Error e) {
            exitWithError(EXIT_FAILED, NestedExceptionUtils.getMostSpecificCause(e));
        }
        if (settings.environment().containsKey(SystemdNotifier.SOCKET_VARIABLE)) {
            SystemdNotifier.notifyReady();
        }
        if (Boolean.getBoolean(HAS_ADMIN_PROPERTY)) {
            awaitAdmin(settings.environment());
        }
        // Testcontainers and scripts wait for this RabbitMQ log message.
        LOG.info("Server startup complete");
    }

    private static List<String> validateProtocols(Map<String, String> variables) {
        return Stream.concat(StompSettings.validate(variables).stream(), MqttSettings.validate(variables).stream())
                .toList();
    }

    /** Waits for the admin server, so that the HTTP API is up when startup is logged as complete, as in RabbitMQ. */
    private static void awaitAdmin(Map<String, String> env) {
        try {
            if (!new AdminPort(env).awaitOpen(ADMIN_TIMEOUT_SECONDS)) {
                LOG.warn("the admin is still not listening after {} s: see its log", ADMIN_TIMEOUT_SECONDS);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("LEVERET_ADMIN_PORT: {}", e.getMessage());
        } catch (InterruptedException e) {
            Interruption.restore();
        }
    }

    /** Writes the pid file, which scripts use to detect the process. */
    private static void writePid(String path) {
        if (path.isBlank()) {
            return;
        }
        File file = new File(path);
        try {
            new ApplicationPid().write(file);
            file.deleteOnExit();
        } catch (IOException e) {
            LOG.warn("LEVERET_PID_FILE: cannot write {}: {}", path, Causes.describe(e));
        }
    }

    /** Shortens DNS caching, because a container may restart with a new address, or be looked up before it exists. */
    private static void shortenDnsCaching() {
        Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_TTL_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static void exitWithError(int status, Throwable cause) {
        String reason = Causes.describe(cause);
        System.err.println("this node cannot start: " + reason.replace('\n', ' '));
        System.exit(status);
    }
}
