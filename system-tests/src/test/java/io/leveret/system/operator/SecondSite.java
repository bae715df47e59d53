package io.leveret.system.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A passive cluster of one node that follows the {@link Machines}. While it is watched, a thread of its own runs one verification
 * after the other, and notes each difference that the status does not admit.
 */
final class SecondSite implements AutoCloseable {
    private static final String STATUS = "/standby/%2F";
    private static final String SET_ASIDE = "/node/process/set-aside";

    /** A passive vhost takes no messages, so those that are set aside are restored to a queue of this one. */
    private static final String RESCUE = "rescue";

    private static final int WATCH_PAUSE_MILLIS = 1_000;

    private final Machines machines;
    private final Cluster cluster;
    private final ControlApi api;
    private final ScheduledExecutorService watcher =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "verifier"));
    private final Set<String> problems = new ConcurrentSkipListSet<>();
    private final AtomicLong compared = new AtomicLong();
    private long rescued;

    SecondSite(Machines machines) throws IOException, InterruptedException {
        this.machines = machines;
        cluster = Cluster.startWithoutAdmin("second-site", 1, Map.of(Cluster.OWN_SECRET, "the secret of another site"));
        api = new ControlApi(cluster);
    }

    /** Begins to replicate, and to watch. */
    void follow() throws IOException, InterruptedException {
        api.send(1, "PUT", "/vhosts/" + RESCUE, "{}");
        api.send(1, "PUT", "/permissions/" + RESCUE + "/guest", "{'configure':'.*','write':'.*','read':'.*'}");
        api.send(1, "PUT", "/queues/" + RESCUE + "/" + RESCUE, "{'durable':true}");
        Cluster active = machines.cluster();
        String uris = Machines.NODES.stream()
                .map(node -> "'amqp://guest:guest@" + active.host(node) + ":" + active.amqpPort(node) + "'")
                .collect(Collectors.joining(","));
        api.send(1, "PUT", STATUS, "{'uris':[" + uris + "]}");
        watcher.scheduleWithFixedDelay(this::watch, 0, WATCH_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private JsonNode link() throws IOException, InterruptedException {
        return api.get(1, STATUS).path("link");
    }

    private static boolean isComplete(JsonNode link) {
        return link.path("state").asString().equals("running");
    }

    private void watch() {
        try {
            JsonNode before = link();
            List<JsonNode> different = verify().stream()
                    .filter(each -> each.path("result").asString().equals("different"))
                    .toList();
            JsonNode after = link();
            if (!different.isEmpty()) {
                machines.says("verify finds " + different + ", and the link is " + after);
            }
            if (isComplete(before) && isComplete(after)) {
                different.forEach(each -> problems.add("the status says running, and verify finds " + each));
            }
        } catch (IOException unreachable) {
            // The active cluster is in the middle of its accident.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private List<JsonNode> verify() throws IOException, InterruptedException {
        List<JsonNode> queues = new ArrayList<>();
        for (String body = "{}"; body != null; ) {
            JsonNode step = api.send(1, "POST", STATUS + "/verify", body).json();
            step.path("queues").forEach(queues::add);
            body = step.has("cursor") ? "{'cursor':'" + step.path("cursor").asString() + "'}" : null;
        }
        queues.forEach(each -> compared.addAndGet(each.path("compared").asLong()));
        return queues;
    }

    /** Waits until the link has caught up without an operator's help, and a verification agrees. */
    void awaitEqual(OperatorScene scene) {
        long since = System.currentTimeMillis();
        scene.await("the second site has caught up, and is equal", () -> {
            long asked = System.currentTimeMillis();
            JsonNode link = link();
            assertThat(isComplete(link) && asked - link.path("lag_ms").asLong() > since)
                    .as("the link has caught up: %s", link)
                    .isTrue();
            assertThat(verify())
                    .allSatisfy(each -> assertThat(each.path("result").asString())
                            .as("%s", each)
                            .isIn("equal", "empty", "deleted"));
            return true;
        });
        machines.says("the second site is equal");
    }

    /** The bodies of all messages that have ever arrived here, as far as the disk still shows them. */
    Set<String> received() throws IOException {
        return Directories.bodies(cluster.data(1));
    }

    /** Restores and consumes what is set aside here, and returns the bodies. */
    Set<String> rescue() throws Exception {
        Set<String> bodies = new HashSet<>();
        JsonNode kept = api.get(1, SET_ASIDE);
        if (kept.isEmpty()) {
            return bodies;
        }
        for (JsonNode each : kept) {
            machines.says("the second site has set aside %s messages of %s: %s"
                    .formatted(each.path("messages"), each.path("name"), each.path("reason")));
            String path = "/node/set-aside/" + each.path("id").asString() + "/restore";
            JsonNode step = api.send(1, "POST", path, "{'vhost':'" + RESCUE + "','name':'" + RESCUE + "'}")
                    .json();
            while (!step.path("done").asBoolean()) {
                step = api.send(1, "POST", path, step.toString()).json();
            }
        }
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://guest:guest@" + cluster.host(1) + ":" + cluster.amqpPort(1) + "/" + RESCUE);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            for (GetResponse each; (each = channel.basicGet(RESCUE, true)) != null; ) {
                bodies.add(new String(each.getBody(), StandardCharsets.UTF_8));
            }
        }
        rescued += bodies.size();
        return bodies;
    }

    /** Those since the last call. */
    List<String> takeProblems() {
        List<String> all = List.copyOf(problems);
        all.forEach(problems::remove);
        return all;
    }

    /** Those since the last call. */
    String takeFigures() {
        String figures = "; the second site compared %d checksums, and had set %d messages aside"
                .formatted(compared.getAndSet(0), rescued);
        rescued = 0;
        return figures;
    }

    @Override
    public void close() throws InterruptedException {
        watcher.shutdownNow();
        cluster.close();
    }
}
