package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What rabbitmqadmin v2 and the Cluster Operator need from the HTTP API and the CLI. */
@OnSharedCluster
class RabbitMqFourToolsIT {
    /**
     * The fields without which rabbitmqadmin v2 rejects a whole response. Each paragraph has a path, a JSON pointer and
     * the fields. A field is a string, unless it ends with # (a natural number), ? (a Boolean), {} or [].
     */
    private static final String REQUIRED_FIELDS = """
            nodes /0 name uptime# run_queue# processors# os_pid fd_total# proc_total# mem_limit# mem_alarm?
            disk_free_limit# disk_free_alarm? rates_mode enabled_plugins[] being_drained?

            nodes/rabbit1@localhost/memory /memory connection_readers# connection_writers# connection_channels#
            connection_other# queue_procs# quorum_queue_procs# stream_queue_procs# stream_queue_replica_reader_procs#
            stream_queue_coordinator_procs# plugins# metadata_store# other_proc# metrics# mgmt_db# mnesia# quorum_ets#
            metadata_store_ets# other_ets# binary# msg_index# code# atom# other_system# allocated_unused#
            reserved_unallocated# strategy total/rss# total/allocated# total/erlang#

            overview /listeners/0 node protocol port# ip_address

            auth/attempts/rabbit1@localhost /0 protocol auth_attempts# auth_attempts_failed# auth_attempts_succeeded#

            queues/%2F /0 name vhost type durable? auto_delete? exclusive? arguments{} leader members[] online[]

            queues/detailed /0 name vhost type durable? auto_delete? exclusive? arguments{}

            connections /0 name node protocol user connected_at# client_properties{}

            connections/username/guest /0 name node user vhost

            channels /0 number# name vhost state consumer_count# confirm? prefetch_count# messages_unacknowledged#
            messages_unconfirmed# connection_details/name connection_details/peer_host connection_details/peer_port#

            consumers/%2F /0 consumer_tag active? ack_required? prefetch_count# exclusive? arguments{} consumer_timeout#
            queue/name queue/vhost channel_details/number# channel_details/name channel_details/connection_name
            channel_details/node channel_details/peer_host channel_details/peer_port# channel_details/user

            users?page=1&page_size=1 /items/0 name password_hash tags[]""";

    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.shared();
    }

    @Test
    void responsesHaveTheFieldsThatRabbitmqadminRequires() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("listed", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.basicConsume("listed", new DefaultConsumer(channel));
            for (String paragraph : REQUIRED_FIELDS.split("\n\n", -1)) {
                List<String> words = List.of(paragraph.split("\\s+"));
                await().untilAsserted(() -> {
                    JsonNode object = cluster.get("/api/" + words.get(0)).at(words.get(1));
                    assertThat(words.subList(2, words.size()))
                            .as("%s: %s", words.get(0), object)
                            .allMatch(field -> hasField(object, field));
                });
            }
        }
    }

    private static boolean hasField(JsonNode object, String field) {
        JsonNode value = object.at("/" + field.replaceAll("\\W+$", ""));
        return switch (field.charAt(field.length() - 1)) {
            case '#' -> value.isIntegralNumber() && value.longValue() >= 0;
            case '?' -> value.isBoolean();
            case '}' -> value.isObject();
            case ']' -> value.isArray();
            default -> value.isString();
        };
    }

    @Test
    void bothStartupProbesOfTheClusterOperatorPass() throws Exception {
        assertThat(cluster.raw(cluster.adminPort(), "/api/health/checks/reached-target-cluster-size"))
                .isEqualTo(200);
        assertThat(cluster.ctl(2, "eval", "rabbit_nodes:reached_target_cluster_size().")
                        .out())
                .isEqualTo("true\n");
    }

    @Test
    void aVhostThatOneNodeProtectsIsProtectedOnAll() throws Exception {
        cluster.api("PUT", "/api/vhosts/ledger", "{}");
        try {
            assertThat(cluster.ctl(2, "enable_vhost_deletion_protection", "ledger")
                            .code())
                    .isZero();
            assertThat(cluster.ctl(3, "delete_vhost", "ledger").code()).isEqualTo(65);
            assertThat(cluster.api("DELETE", "/api/vhosts/ledger", "").status()).isEqualTo(412);
            assertThat(cluster.get("/api/vhosts/ledger")
                            .path("protected_from_deletion")
                            .asBoolean())
                    .isTrue();
            assertThat(cluster.get("/api/definitions").findValuesAsString("protected_from_deletion"))
                    .containsExactly("true");
        } finally {
            cluster.api("DELETE", "/api/vhosts/ledger/deletion/protection", "");
        }
        assertThat(cluster.api("DELETE", "/api/vhosts/ledger", "").status()).isEqualTo(204);
    }
}
