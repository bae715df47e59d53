package io.leveret.system.harness;

import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;

/** haproxy in front of the three nodes of a cluster, or of its admin. */
public final class Balancer implements AutoCloseable {
    public static final String PROGRAM = "/usr/sbin/haproxy";

    private final Process process;
    private final int port;

    private final Path log;

    private Balancer(Process process, int port, Path log) {
        this.process = process;
        this.port = port;
        this.log = log;
    }

    public static Balancer before(Cluster cluster, Path configuration) throws IOException {
        int port = FreePorts.choose(1).get(0);
        Map<String, String> environment = new HashMap<>();
        environment.put("BALANCER", String.valueOf(port));
        for (int node = 1; node <= 3; node++) {
            environment.put("RABBIT" + node, String.valueOf(cluster.amqpPort(node)));
        }
        return start(cluster, configuration, port, environment);
    }

    /**
     * The proxy of the manual in front of the admin.
     *
     * @param certificate a PEM file with its key
     * @param more further lines for its backend
     */
    public static Balancer beforeAdmin(Cluster cluster, Path certificate, String more) throws IOException {
        String manual = Files.readString(BrokerCluster.HOME.resolve("deploy/haproxy/management.cfg"));
        int port = FreePorts.choose(1).get(0);
        return start(
                cluster,
                Files.writeString(cluster.directory().resolve("management.cfg"), manual + more),
                port,
                Map.of(
                        "LISTEN", "127.0.0.1:" + port,
                        "CERTIFICATE", certificate.toString(),
                        "ADMIN", "127.0.0.1:" + cluster.adminPort()));
    }

    private static Balancer start(Cluster cluster, Path configuration, int port, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(PROGRAM, "-db", "-f", configuration.toString());
        builder.environment().putAll(environment);
        Path log = cluster.directory().resolve("haproxy.log");
        builder.redirectErrorStream(true).redirectOutput(log.toFile());
        Balancer balancer = new Balancer(builder.start(), port, log);
        Awaitility.await("haproxy listens, see " + cluster.directory()).until(balancer::listens);

        return balancer;
    }

    private boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    /** The warnings of haproxy, which say when it considered a node down or up. */
    public String said() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
