package io.leveret.node;

import io.leveret.model.Causes;
import io.leveret.model.server.AnyHostName;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.config.ConfigException;
import io.leveret.node.config.NodeConfig;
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
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.system.ApplicationPid;
import org.springframework.core.NestedExceptionUtils;

/**
 * The process of a node. It reads the settings from the environment, and runs the HTTP servers and the broker. It has no
 * Spring context, which would take half of the time of a start.
 */
public final class NodeApplication {
    private static final Logger LOG = LoggerFactory.getLogger(NodeApplication.class);

    /** The exit status for unusable settings: EX_CONFIG of sysexits. */
    private static final int EXIT_CONFIG = 78;

    private static final int EXIT_FAILED = 1;
    private static final String DNS_CACHE_TTL_SECONDS = "5";

    /** The image sets this system property when it runs node and admin in one container. */
    private static final String HAS_ADMIN_PROPERTY = "leveret.has.admin";

    private static final int ADMIN_START_TIMEOUT_SECONDS = 180;

    private NodeApplication() {}

    /** Returns when the broker accepts clients. The threads of the HTTP servers keep the process alive. */
    @SuppressWarnings("IllegalCatch") // the last place to report in one line why the node cannot start
    public static void main(String[] arguments) {
        shortenDnsCaching();
        AnyHostName.acceptInTls();
        RabbitMqSettings settings;
        NodeConfig config;
        try {
            settings = RabbitMqSettings.read(System.getenv(), RabbitMqSettings.hostName(), StompSettings::validate);
            NodeLog.configure(
                    settings.environment().getOrDefault("LEVERET_LOG_LEVEL", "info"),
                    settings.environment().getOrDefault("LEVERET_LOG_FILE", ""));
            config = NodeConfig.fromEnvironment(settings.environment());
        } catch (ConfigException | InvalidSettingsException | IllegalArgumentException e) {
            exitWithError(EXIT_CONFIG, e);
            return;
        }
        LOG.info("starting {}: Leveret {} on Java {}", config.nodeName(), NodeServer.VERSION, Runtime.version());
        settings.remarks().forEach(LOG::warn);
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
        // Testcontainers and scripts wait for these words of RabbitMQ.
        LOG.info("Server startup complete");
    }

    /** Who has read the line may use the HTTP API at once, as with RabbitMQ. */
    private static void awaitAdmin(Map<String, String> settings) {
        try {
            if (!new AdminPort(settings).awaitOpen(ADMIN_START_TIMEOUT_SECONDS)) {
                LOG.warn("the admin is still not listening after {} s: see its log", ADMIN_START_TIMEOUT_SECONDS);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("LEVERET_ADMIN_PORT: {}", e.getMessage());
        } catch (InterruptedException e) {
            Interruption.restore();
        }
    }

    /** Scripts learn from this file that the process exists. */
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

    /**
     * A container may return with another address, and its name may be looked up before it exists. So names are cached
     * for a short time only.
     */
    private static void shortenDnsCaching() {
        Security.setProperty("networkaddress.cache.ttl", DNS_CACHE_TTL_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // gRPC, which Raft uses, has a cache of its own. It reads the system property.
        System.setProperty("networkaddress.cache.ttl", DNS_CACHE_TTL_SECONDS);
    }

    private static void exitWithError(int status, Throwable cause) {
        String reason = Causes.describe(cause);
        System.err.println("this node cannot start: " + reason.replace('\n', ' '));
        System.exit(status);
    }
}
