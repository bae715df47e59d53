package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Preload;
import io.leveret.system.harness.Programs;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Two processes that wait for the same data directory. The one that has it is the node rabbit1@leveret. */
final class StandbyPair extends BrokerCluster {
    static final int PROCESSES = 2;
    private static final int PORTS = 5;
    private static final String LOOPBACK = "127.0.0.1";
    private static final String LEASE = "lease-";

    private final List<Integer> ports = FreePorts.choose(PROCESSES * PORTS);
    private final Path hangingDisk;

    StandbyPair() throws IOException, InterruptedException {
        super("standby");
        Files.createDirectory(data(1));
        hangingDisk = Preload.library("hanging-disk", directory());
    }

    private int port(int process, int which) {
        return ports.get((process - 1) * PORTS + which);
    }

    @Override
    public String host(int process) {
        return LOOPBACK;
    }

    @Override
    public int amqpPort(int process) {
        return port(process, PORTS - 1);
    }

    private int controlPort(int process) {
        return port(process, PORTS - 2);
    }

    @Override
    public String nodeName(int process) {
        return "rabbit1@leveret";
    }

    /** Both have the same. */
    @Override
    public Path data(int process) {
        return directory().resolve("data");
    }

    @Override
    public void launch(int process) throws IOException {
        assertThat(isRunning(process)).as("process %d runs already", process).isFalse();
        Map<String, String> environment = new HashMap<>();
        environment.put("LEVERET_JAVA_OPTS", "-Xmx384m -XX:TieredStopAtLevel=1");
        environment.put("LEVERET_STANDBY", "true");
        environment.put("LEVERET_NODE_NAME", nodeName(process));
        environment.put("LEVERET_DATA", data(process).toString());
        environment.put("LEVERET_SECRET", Cluster.SECRET);
        environment.put(
                "LEVERET_INITIAL_MEMBERS",
                nodeName(process) + "=" + LOOPBACK + ":" + port(process, 0) + ":" + port(process, 1) + ":"
                        + port(process, 2) + ":" + controlPort(process));
        environment.put("LEVERET_AMQP_PORT", String.valueOf(amqpPort(process)));
        environment.put("LEVERET_METRICS_PORT", "none");
        environment.put("LEVERET_JAR", Programs.node(HOME));
        environment.put("LD_PRELOAD", hangingDisk.toString());
        environment.put("HANGING_DISK", hangs(process).toString());
        run("rabbit" + process, List.of(HOME.resolve("bin/run-node").toString()), environment);
    }

    private Path hangs(int process) {
        return directory().resolve("hangs-" + process);
    }

    /** From now on, or no longer, an fsync of this process does not return. */
    void hang(int process, boolean isHanging) throws IOException {
        if (isHanging) {
            Files.createFile(hangs(process));
        } else {
            Files.deleteIfExists(hangs(process));
        }
    }

    @Override
    public boolean isUsable(int process) throws InterruptedException {
        return readiness(process) == 200;
    }

    /** Whether the process runs and clients cannot use it. */
    boolean isWaiting(int process) throws InterruptedException {
        return readiness(process) == 503;
    }

    private int readiness(int process) throws InterruptedException {
        URI uri = URI.create("http://" + LOOPBACK + ":" + controlPort(process) + "/actuator/health/readiness");
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(2)).build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public Answer api(String method, String path, String body) {
        throw new UnsupportedOperationException("there is no admin");
    }

    /** The number of the newest turn. */
    long epoch() throws IOException {
        try (Stream<Path> files = Files.list(data(1))) {
            return files.map(each -> each.getFileName().toString())
                    .filter(each -> each.startsWith(LEASE))
                    .mapToLong(each -> Long.parseLong(each.substring(LEASE.length())))
                    .max()
                    .orElse(0);
        }
    }

    /** When the lease of this epoch was last renewed, in milliseconds since 1970. */
    long renewedAt(long epoch) throws IOException {
        return Files.getLastModifiedTime(data(1).resolve(String.format(LEASE + "%08d", epoch)))
                .toMillis();
    }

    Path epochDirectory(long epoch) {
        return data(1).resolve(String.format("epoch-%08d", epoch));
    }
}
