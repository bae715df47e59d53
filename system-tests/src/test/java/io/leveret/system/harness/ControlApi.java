package io.leveret.system.harness;

import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.SignedClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Asks one chosen node through its control API, where the admin would ask any. Thread-safe. */
public final class ControlApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final SignedClient client;
    private final HttpTransport transport = new HttpTransport(Duration.ofSeconds(5));

    public ControlApi(Cluster cluster) {
        this.cluster = cluster;
        this.client = new SignedClient(
                new ControlSignature(cluster.secret()),
                System::currentTimeMillis,
                new SecureRandom()::nextBytes,
                false);
    }

    public JsonNode get(int node, String path) throws IOException, InterruptedException {
        return send(node, "GET", path, "").json();
    }

    /**
     * @param path below {@code /control}
     * @param body JSON with single quotes
     * @throws IOException also when the node refuses
     */
    public BrokerCluster.Answer send(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        ControlResponse response = client.send(
                ControlRequest.of(
                        cluster.host(node) + ":" + cluster.controlPort(node),
                        method,
                        "/control" + path,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        TIMEOUT),
                transport);
        String text = new String(response.body(), StandardCharsets.UTF_8);
        if (response.status() >= 300) {
            throw new IOException(
                    "rabbit%d answers %s %s with %d %s".formatted(node, method, path, response.status(), text));
        }
        return new BrokerCluster.Answer(response.status(), text);
    }

    /** Returns the node's stored timeline entries, from all pages. */
    public List<JsonNode> timeline(int node) throws IOException, InterruptedException {
        List<JsonNode> entries = new ArrayList<>();
        String cursor = "";
        JsonNode page;
        do {
            page = get(node, "/node/timeline?after=" + cursor);
            page.path("entries").forEach(entries::add);
            cursor = page.path("next").asString();
        } while (page.path("more").asBoolean());
        return entries;
    }

    /** Returns the Raft leader as the given node sees it, or zero if there is none. */
    public int raftLeader(int asked) throws IOException, InterruptedException {
        return get(asked, "/nodes")
                .valueStream()
                .filter(node -> node.path("raft_leader").asBoolean())
                .mapToInt(node -> Cluster.number(node.path("name").asString()))
                .findFirst()
                .orElse(0);
    }
}
