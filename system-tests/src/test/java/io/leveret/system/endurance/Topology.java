package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Declares the queues and policies of all {@link Flow}s, and checks them through the HTTP API. Not thread-safe. */
public final class Topology {
    /** The policy that the production checklist recommends. */
    private static final String MIRRORING = """
            {"ha-mode":"all","ha-sync-mode":"automatic","ha-promote-on-failure":"when-synced","ha-min-in-sync":2}""";

    private static final String TWO_REPLICAS = "'ha-mode':'exactly','ha-params':2";
    private static final List<String> POLICY_EDITS = List.of(
            TWO_REPLICAS,
            "'queue-mode':'lazy'",
            "'delayed-retry-max':2000",
            "'ha-keep-unacked':true",
            "'ha-sync-batch-size':50");
    /** Followed by the number of applies, this names the top policy and an unused queue. */
    private static final String EDITED = "edited-";
    /** Omits MQTT sessions, and the backlog, whose replicas must stay for samples to be comparable. */
    private static final String EDITED_QUEUES = "^(?!mqtt-|" + Flow.ARCHIVE.queue() + ")";

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final long MAX_AGE_SECONDS = 120;

    private final Cluster cluster;
    private int editIndex;
    private int applies;

    public Topology(Cluster cluster) {
        this.cluster = cluster;
    }

    public void declare() throws Exception {
        send("PUT", "vhosts/%s", "{}");
        send("PUT", "permissions/%s/guest", "{'configure':'.*','write':'.*','read':'.*'}");
        putPolicy("ha", "^(?!mqtt-)", 0, MIRRORING); // sessions are mirrored by default
        send("PUT", "exchanges/%s/" + Flow.DEAD_LETTERS, "{'type':'fanout','durable':true}");
        declareQueue(Flow.DEAD_LETTERS, "classic", Flow.DEAD_LETTERS);
        declareQueue(EDITED + applies, "classic", "amq.topic");
        for (Flow flow : Flow.values()) {
            if (!flow.policyKeys().isEmpty()) {
                putPolicy(flow.topic(), "^" + flow.queue() + "$", 0, "{'inherit':true," + flow.policyKeys() + "}");
            }
            if (flow.consumer == Flow.Protocol.MQTT) {
                try (Session session = Session.open(flow.consumer, cluster, 1, "setup", new MqttSession.State())) {
                    session.startConsuming(flow.topic());
                }
            } else {
                declareQueue(flow.queue(), flow.has(Flow.Trait.QUORUM) ? "quorum" : "classic", "amq.topic");
            }
        }
    }

    private void declareQueue(String name, String type, String exchange) throws Exception {
        send("PUT", "queues/%s/" + name, "{'durable':true,'arguments':{'x-queue-type':'" + type + "'}}");
        send("POST", "bindings/%s/e/" + exchange + "/q/" + name, "{'routing_key':'" + name + "'}");
    }

    /** Replaces the top policy through the HTTP API, and returns its keys. */
    public String editPolicy(Random random) throws Exception {
        editIndex = (editIndex + random.nextInt(1, POLICY_EDITS.size())) % POLICY_EDITS.size();
        putPolicy(EDITED + applies, EDITED_QUEUES, 1, editedDefinition());
        return POLICY_EDITS.get(editIndex);
    }

    /**
     * As {@link #editPolicy}, but by exporting, editing and applying the definitions. The policy and an unused queue get new
     * names, so that the old ones are pruned.
     */
    public String applyPolicy(Random random) throws Exception {
        editIndex = (editIndex + random.nextInt(1, POLICY_EDITS.size())) % POLICY_EDITS.size();
        String oldName = EDITED + applies;
        String newName = EDITED + ++applies;
        int node = 1 + random.nextInt(Traffic.NODES);
        Path file = cluster.directory().resolve("definitions.json");
        cluster.ctlOrFail(node, "export_definitions", "--stable", file.toString());
        JsonNode definitions = JSON.readTree(Files.readString(file).replace('"' + oldName + '"', '"' + newName + '"'));
        for (JsonNode policy : definitions.path("policies")) {
            if (name(policy).equals(newName)) {
                ((ObjectNode) policy)
                        .set("definition", JSON.readTree(editedDefinition().replace('\'', '"')));
            }
        }
        JSON.writeValue(file, definitions);
        cluster.ctlOrFail(node, "apply", "--yes", "--prune", "policies,queues,bindings", file.toString());
        for (String kind : List.of("policies", "queues")) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(cluster.get("/api/" + kind + "/" + Flow.VHOST))
                            .map(Topology::name)
                            .contains(newName)
                            .doesNotContain(oldName));
        }
        return POLICY_EDITS.get(editIndex) + " by apply";
    }

    /** Replaces the edit with two replicas, with which {@code ha-min-in-sync} makes the loss of a node unsafe. */
    public void mirrorToAllNodes(Random random) throws Exception {
        if (POLICY_EDITS.get(editIndex).equals(TWO_REPLICAS)) {
            editPolicy(random);
        }
    }

    private String editedDefinition() {
        return "{'inherit':true," + POLICY_EDITS.get(editIndex) + "}";
    }

    /** Spreads the leaders, which would otherwise gather on the node that is not killed. */
    public void rebalance() throws Exception {
        send("POST", "rebalance/queues", "");
    }

    private void putPolicy(String name, String pattern, int priority, String definition) throws Exception {
        send(
                "PUT",
                "policies/%s/" + name,
                "{'pattern':'%s','priority':%d,'apply-to':'queues','definition':%s}"
                        .formatted(pattern, priority, definition));
    }

    private void send(String method, String path, String body) throws Exception {
        BrokerCluster.Answer response =
                cluster.api(method, "/api/" + path.formatted(Flow.VHOST), body.replace('\'', '"'));
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.body())
                .isLessThan(300);
    }

    /** Describes the queues, in any vhost, that lack a synchronised mirror. */
    public List<String> unsynchronisedQueues() throws Exception {
        return describe("not in sync", cluster.get("/api/queues").valueStream().filter(queue -> {
            if (queue.path("type").asString("").equals("quorum")) {
                return queue.path("online").size() != Traffic.NODES;
            }
            int replicas =
                    queue.path("effective_policy_definition").path("ha-params").asInt(Traffic.NODES);
            return !queue.path("exclusive").asBoolean(false)
                    && queue.path("synchronised_slave_nodes").size() != replicas - 1;
        }));
    }

    /** Describes the queues that keep an old message, which clients cannot notice if they have acked it. */
    public List<String> stuckQueues() throws Exception {
        return describe("old message", flowQueues().filter(queue -> {
            long heldSeconds = name(queue).equals(Flow.ARCHIVE.queue()) ? Flow.BACKLOG_MILLIS / 1000 : 0;
            return queue.path("oldest_message_age_seconds").asDouble(0) > heldSeconds + MAX_AGE_SECONDS;
        }));
    }

    /** Describes the queues that should have message groups, and report fewer than two. */
    public List<String> ungroupedQueues() throws Exception {
        List<String> grouped = Stream.of(Flow.values())
                .filter(flow -> flow.has(Flow.Trait.ORDERED) || flow.has(Flow.Trait.FAIR))
                .map(Flow::queue)
                .toList();
        return describe(
                "no groups",
                flowQueues()
                        .filter(queue -> grouped.contains(name(queue))
                                && queue.path("message_groups").asInt(0) < 2));
    }

    public List<String> nonEmptyQueues() throws Exception {
        return describe(
                "not empty", flowQueues().filter(queue -> queue.path("messages").asInt(-1) != 0));
    }

    private Stream<JsonNode> flowQueues() throws Exception {
        return cluster.get("/api/queues/" + Flow.VHOST)
                .valueStream()
                .filter(queue -> !name(queue).startsWith("amq."));
    }

    private static List<String> describe(String problem, Stream<JsonNode> queues) {
        return queues.map(queue -> problem + ": " + name(queue)).toList();
    }

    private static String name(JsonNode queue) {
        return queue.path("name").asString();
    }
}
