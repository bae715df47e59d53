package io.leveret.ctl.verb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.SaltedHash;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What scripts for RabbitMQ 3.13.7 pass to commands, and read from them. */
class ScriptOutputTest extends CtlTest {
    private static final String OPTIONS = """
            add_member:membership add_user:pre-hashed-password add_vhost:description,tags,default-queue-type
            check_certificate_expiration:unit,within check_port_connectivity:address cipher_suites:format,all
            close_all_connections:global,per-connection-delay,limit consume_event_stream:duration,pattern
            decode:cipher,hash,iterations delete_queue:if-empty,if-unused directories:online,offline
            disable:online,offline,all enable:online,offline,all enable_feature_flag:experimental
            encode:cipher,hash,iterations erlang_version:details,offline exec:offline export_definitions:format
            federation_status:only-down forget_cluster_node:offline
            grow:vhost-pattern,queue-pattern,membership,errors-only help:list-commands
            import_definitions:format,skip-if-unchanged is_enabled:online,offline join_cluster:disc,ram
            list:verbose,minimal,enabled,implicitly-enabled list_deprecated_features:used
            list_network_interfaces:offline list_node_auth_attempt_stats:by-source
            list_policies_that_match:object-type list_queues:offline,online,local
            list_unresponsive_queues:queue-timeout,local list_user_limits:global,user list_vhost_limits:global
            log_location:all log_tail:number log_tail_stream:duration memory_breakdown:unit observer:interval
            rebalance:vhost-pattern,queue-pattern reset_stats_db:all resolve_hostname:address-family,offline
            resolver_info:offline runtime_thread_stats:sample-interval set:online,offline
            set_operator_policy:priority,apply-to set_policy:priority,apply-to shrink:errors-only shutdown:wait
            status:unit stop:idempotent stream_status:tracking
            update_vhost_metadata:description,tags,default-queue-type wait:pid""";

    private void answer(String request, String answer) {
        answers.put(request, answer.replace('\'', '"'));
    }

    private JsonNode json(String command) {
        Run run = run((command + " --formatter json").split(" "));
        return ControlClient.JSON.readTree((run.out() + run.err()).getBytes(UTF_8));
    }

    @Test
    void everyOptionOfRabbitMqIsKnown() {
        assertThat(OPTIONS.strip().split("\\s+")).allSatisfy(line -> {
            String[] parts = line.split(":");
            Verb verb = Verbs.find(parts[0]);
            if (verb.group() != Group.UNSUPPORTED) {
                assertThat(verb.options()).extracting(Option::name).contains(parts[1].split(","));
            }
        });
    }

    @Test
    void theSpellingsOfRabbitMqAreAccepted() {
        answer("GET /users", "200 [{'name':'a','tags':[]}]");
        assertThat(run("--version")).isEqualTo(new Run(0, "3.13.7\n", ""));
        assertThat(run("--data-dir", ".", "list_users", "-t", "2147483647", "--formatter", "JSON_stream"))
                .isEqualTo(new Run(0, "{\"user\":\"a\",\"tags\":[]}\n", ""));
        assertThat(run("list_users", "--no-quiet").out()).startsWith("Listing users");

        run("add_vhost", "v", "-d", "text", "--tags", "a, b");
        assertThat(requests).contains("PUT /vhosts/v {\"description\":\"text\",\"tags\":[\"a\",\"b\"]}");
        run("set_policy", "--priority", "2147483647", "p", "^a", "{}");
        assertThat(requests).anyMatch(each -> each.startsWith("PUT") && each.contains("\"priority\":2147483647"));
        assertThat(run("set_policy", "--priority", "2147483648", "p", "^a", "{}")
                        .status())
                .isEqualTo(64);
    }

    @Test
    void aStoppedBrokerAnswersAPing() {
        answer("GET /node", "503 {'reason':'the broker on this node is stopped'}");
        answer("GET /node/process", "200 {'state':'stopped'}");
        assertThat(run("-q", "ping")).isEqualTo(new Run(0, "Ping succeeded\n", ""));
    }

    @Test
    void noMoreConnectionsAreClosedThanTheLimitSays() {
        answer("GET /connections", "200 [{'name':'a','vhost':'v'},{'name':'b','vhost':'v'}]");
        answer("DELETE /connections/a", "204");
        assertThat(run("-q", "close_all_connections", "-p", "v", "--limit", "1", "why")
                        .out())
                .isEqualTo("Closed 1 connections\n");
        assertThat(requests).doesNotContain("DELETE /connections/b");
    }

    @Test
    void jsonIsAlwaysJson() {
        answer("PUT /cluster-name", "204");
        answer("GET /overview", "200 {'rabbitmq_version':'3.13.7'}");
        assertThat(json("set_cluster_name n").path("result").asString()).isEqualTo("ok");
        assertThat(json("ping").path("message").asString()).isEqualTo("Ping succeeded");
        assertThat(json("server_version").path("value").asString()).isEqualTo("3.13.7");
        assertThat(json("version").at("/value/version").asString()).isEqualTo("3.13.7");
        assertThat(run("list_deprecated_features", "--formatter", "json").out()).isEqualTo("[\n]\n");
    }

    @Test
    void failedChecksNameWhatTheyFound() {
        answer(
                "GET /health/checks/node-is-mirror-sync-critical",
                "503 {'status':'failed','queues':[{'name':'ha','vhost':'v'}]}");
        assertThat(run("check_if_node_is_mirror_sync_critical", "-q"))
                .isEqualTo(
                        new Run(
                                69,
                                "",
                                "queue 'ha' in vhost 'v' would lose its only synchronised replica (master) if node rabbit1@localhost is stopped\n"));
        assertThat(json("check_if_node_is_mirror_sync_critical")
                        .at("/queues/0/name")
                        .asString())
                .isEqualTo("ha");
        answer("GET /health/checks/alarms", "503 {'status':'failed','alarms':[{'node':'b','resource':'memory'}]}");
        assertThat(json("check_alarms").path("result").asString()).isEqualTo("error");
        assertThat(json("alarms").at("/global/0").asString()).isEqualTo("Memory alarm on node b");
    }

    @Test
    void theStatusHasTheFiguresOfRabbitMq() {
        answer(
                "GET /nodes/rabbit1%40localhost",
                "200 {'fd_used':7,'mem_used':2500000,'memory':{'code':1000,'total':{'rss':2000}}}");
        answer("GET /nodes", "200 []");
        answer("GET /overview", "200 {'object_totals':{'connections':1,'queues':2}}");
        answer("GET /vhosts?disable_stats=true", "200 [{}]");
        assertThat(json("status").path("totals"))
                .hasToString("{\"virtual_host_count\":1,\"connection_count\":1,\"queue_count\":2}");
        assertThat(json("status").path("file_descriptors")).hasToString("{\"total_used\":7}");
        assertThat(run("status", "--unit", "MB").out()).contains("\nMemory\n\nTotal memory used: 2.5000 mb\n");
        assertThat(run("memory_breakdown", "-q", "--unit", "bytes").out()).isEqualTo("code: 1000 bytes (50.0%)\n");
    }

    @Test
    void usersAreProvisionedWithAHashAndInAllVhosts() {
        String hash = run("hash_password", "pw").out().strip();
        byte[] salt = Arrays.copyOf(Base64.getDecoder().decode(hash), SaltedHash.SALT_BYTES);
        assertThat(hash).isEqualTo(SaltedHash.of("pw".getBytes(UTF_8), salt));
        run("add_user", "u", hash, "--pre-hashed-password");
        assertThat(requests).contains("PUT /users/u {\"password_hash\":\"" + hash + "\",\"tags\":[]}");

        answer("GET /users/u", "200 {}");
        answer("GET /vhosts?disable_stats=true", "200 [{'name':'a'},{'name':'b'}]");
        answer("PUT /permissions/a/u", "201");
        answer("PUT /permissions/b/u", "201");
        assertThat(run("set_permissions_globally", "u", "c", "w", "r").status()).isZero();
        assertThat(requests)
                .filteredOn(each -> each.startsWith("PUT /permissions"))
                .hasSize(2);
    }

    @Test
    void updatingAVhostDoesNotCreateIt() {
        answer("PUT /vhosts/v", "204");
        assertThat(run("update_vhost_metadata", "v", "--description", "d").status())
                .isEqualTo(65);
        answer("GET /vhosts/v", "200 {}");
        assertThat(run("update_vhost_metadata", "v", "--description", "d").status())
                .isZero();
        assertThat(requests).containsOnlyOnce("PUT /vhosts/v {\"description\":\"d\"}");
    }

    @Test
    void policiesAreFoundByMirroringAndByObject() {
        String policies = """
                200 [{'name':'ha','pattern':'^q','apply-to':'all','priority':0,'definition':{'ha-mode':'all'}},
                {'name':'high','pattern':'q','apply-to':'quorum_queues','priority':5,'definition':{}},
                {'name':'classic','pattern':'q','apply-to':'classic_queues','priority':9,'definition':{}},
                {'name':'other','pattern':'x','apply-to':'all','priority':9,'definition':{}}]""";
        answer("GET /policies", policies);
        answer("GET /policies/%2F", policies);
        answer("GET /operator-policies", "200 []");
        answer("GET /queues/%2F/q", "200 {'type':'quorum'}");
        assertThat(json("list_policies_that_match q").findValuesAsString("name"))
                .containsExactly("high", "ha");
        assertThat(json("list_policies_with_classic_queue_mirroring").findValuesAsString("name"))
                .containsExactly("ha");
        assertThat(run("check_if_cluster_has_classic_queue_mirroring_policy", "-q"))
                .isEqualTo(new Run(69, "", "Policy ha enables classic queue mirroring\n"));
    }

    @Test
    void aMemberThatIsNotInSyncIsPromotable() {
        String queue =
                "{'name':'q','vhost':'/','type':'quorum','replication':{'replicas':[{'node':'rabbit1@localhost','role':'mirror','state':'syncing','in_sync':false,'running':true}]}}";
        answer("GET /queues/%2F/q", "200 " + queue);
        answer("GET /queues?disable_stats=true", "200 [" + queue + "]");
        assertThat(json("quorum_status q").at("/0/Membership").asString()).isEqualTo("promotable");
        assertThat(run("check_if_new_quorum_queue_replicas_have_finished_initial_sync")
                        .status())
                .isEqualTo(69);
    }
}
