package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.PercentEncoding;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** One vhost in one cluster of a pair. */
record Site(Cluster cluster, int nodes, String vhost, ControlApi control) {
    static final Duration PATIENCE = Duration.ofMinutes(5);

    Site(Cluster cluster, int nodes, String vhost) {
        this(cluster, nodes, vhost, new ControlApi(cluster));
    }

    List<Integer> ports() {
        return IntStream.rangeClosed(1, nodes).mapToObj(cluster::amqpPort).toList();
    }

    static String uris(List<Integer> ports) {
        return ports.stream()
                .map(port -> "amqp://guest:guest@127.0.0.1:" + port)
                .collect(Collectors.joining(","));
    }

    private int running() {
        return IntStream.rangeClosed(1, nodes)
                .filter(cluster::isRunning)
                .findFirst()
                .orElseThrow();
    }

    /** Runs leveretctl for the vhost. @return its output */
    String ctl(String... words) throws Exception {
        Cluster.Output output = cluster.ctl(
                running(),
                Stream.concat(Stream.of(words), Stream.of("-p", vhost)).toArray(String[]::new));
        assertThat(output.code()).as("%s", output).isZero();
        return output.out();
    }

    void awaitFlag(String flag) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> cluster.ctl(running(), "list_feature_flags").out().contains(flag + "\tenabled"));
    }

    JsonNode link() throws IOException, InterruptedException {
        return control.get(running(), PercentEncoding.path("standby", vhost)).path("link");
    }

    /** Until when the copy is complete, by the lag that it reports; 0 if it is not. */
    long copiedUntil() throws IOException, InterruptedException {
        long asked = System.currentTimeMillis();
        JsonNode lag = link().path("lag_ms");
        return lag.isNumber() ? asked - lag.asLong() : 0;
    }

    /** Waits until the lag says that everything before this call has arrived. @return how many milliseconds that took */
    long catchUp() {
        long now = System.currentTimeMillis();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(copiedUntil()).as("%s", link()).isGreaterThan(now));
        return System.currentTimeMillis() - now;
    }

    /** The numbers of the messages in each queue of a {@link SiteLoad}, in their order. They stay there. */
    List<int[]> messages(int queues) throws IOException, InterruptedException {
        List<int[]> all = new ArrayList<>();
        for (int queue = 0; queue < queues; queue++) {
            IntStream.Builder numbers = IntStream.builder();
            String path = PercentEncoding.path("backup", vhost, SiteLoad.queue(queue), "read");
            for (String cursor = "{}"; cursor != null; ) {
                JsonNode page = control.send(running(), "POST", path, cursor).json();
                page.path("messages")
                        .forEach(each -> numbers.add(ByteBuffer.wrap(Base64.getDecoder()
                                        .decode(each.path("body").path(0).asString()))
                                .getInt()));
                cursor = page.hasNonNull("next") ? page.path("next").toString() : null;
            }
            all.add(numbers.build().toArray());
        }
        return all;
    }

    BitSet numbers(int queues) throws IOException, InterruptedException {
        BitSet numbers = new BitSet();
        messages(queues).forEach(queue -> IntStream.of(queue).forEach(numbers::set));
        return numbers;
    }

    /** @return how many messages both have */
    long assertSameAs(Site other, int queues) throws IOException, InterruptedException {
        List<int[]> here = messages(queues);
        List<int[]> there = other.messages(queues);
        for (int queue = 0; queue < queues; queue++) {
            assertThat(Arrays.mismatch(here.get(queue), there.get(queue)))
                    .as("the first difference in queue %d", queue)
                    .isEqualTo(-1);
        }
        return here.stream().mapToLong(each -> each.length).sum();
    }

    /** How many messages the nodes have set aside. */
    long setAside() throws IOException, InterruptedException {
        long messages = 0;
        for (int node = 1; node <= nodes; node++) {
            messages += control.get(node, "/node/process/set-aside").values().stream()
                    .mapToLong(each -> each.path("messages").asLong())
                    .sum();
        }
        return messages;
    }
}
