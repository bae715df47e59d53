package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Cluster;
import tools.jackson.databind.JsonNode;

/** What the broker keeps for itself: vhost settings and internal queues. */
final class BrokersOwnState {
    private final Cluster cluster;
    private final int internalQueues;

    /** @param isFormatTwo such a release has a queue for its standby link, and counts internal queues against limits */
    BrokersOwnState(Cluster cluster, boolean isFormatTwo) throws Exception {
        this.cluster = cluster;
        this.internalQueues = isFormatTwo ? 2 : 1;
        call("""
        PUT vhosts/own {"tracing":true,"default_queue_type":"quorum"}
        PUT exchanges/own/later {"type":"x-delayed-message","durable":true,"arguments":{"x-delayed-type":"direct"}}
        POST exchanges/own/later/publish {"routing_key":"k","payload":"m","payload_encoding":"string","properties":{"delivery_mode":2,"headers":{"x-delay":86400000}}}
        """);
        if (isFormatTwo) {
            call("PUT queues/own/amq.standby {\"durable\":true}");
        }
        call("PUT vhost-limits/own/max-queues {\"value\":1}");
        if (isFormatTwo) {
            assertThat(cluster.api("PUT", "/api/queues/own/first", "{}").status())
                    .as("internal queues count")
                    .isEqualTo(400);
        }
    }

    private void call(String requests) throws Exception {
        for (String line : requests.lines().toList()) {
            String[] words = line.split(" ", 3);
            assertThat(cluster.api(words[0], "/api/" + words[1], words[2]).status())
                    .as(line)
                    .isIn(200, 201, 204);
        }
    }

    /** For a cluster whose nodes and admin are all upgraded. */
    void expectConverted() throws Exception {
        JsonNode vhost = cluster.get("/api/vhosts/own");
        assertThat(vhost.path("tracing").asBoolean()).isTrue();
        assertThat(vhost.path("default_queue_type").asString()).isEqualTo("quorum");
        assertThat(cluster.get("/api/queues/own")).isEmpty();
        assertThat(cluster.get("/api/queues/own?internal=true")).hasSize(internalQueues);
        await().until(() ->
                cluster.get("/api/exchanges/own/later").path("messages_delayed").asInt(0) == 1);
        call("PUT queues/own/first {}");
        assertThat(cluster.api("PUT", "/api/queues/own/second", "{}").status()).isEqualTo(400);
    }
}
