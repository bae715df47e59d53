package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.settings.PortRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a starting node its ports from the {@link PortRegistry}. Performs blocking I/O. */
public final class PortAssigner {
    private static final Logger LOG = LoggerFactory.getLogger(PortAssigner.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private PortAssigner() {}

    /** Reads the settings, and registers the node if they are valid. Returns them with the assigned ports. */
    public static NodeConfig configure(Map<String, String> env) {
        NodeConfig config = NodeConfig.fromEnvironment(env);
        try {
            Map<String, String> assigned = PortRegistry.register(env, port -> isInUse(config.clusterInterface(), port));
            if (!assigned.equals(env)) {
                NodeConfig shifted = NodeConfig.fromEnvironment(assigned);
                LOG.info("another node on this host has the default ports, so this node is {}", shifted.self());
                return shifted;
            }
        } catch (IOException e) {
            LOG.warn("cannot register this node's ports, so it uses the default ones: {}", Causes.describe(e));
        }
        return config;
    }

    private static boolean isInUse(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
