package io.leveret.ctl.verb.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.CtlException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberVerbsTest extends CtlTest {
    @Test
    void aNodeThatRunsIsNotReset() {
        answers.put("GET /node/process", "200 {\"state\":\"paused\"}");

        assertThat(List.of(run("reset"), run("force_reset"), run("join_cluster", "rabbit@mq2")))
                .allMatch(each -> each.status() == 64 && each.err().contains("rabbitmqctl stop_app"));
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void aRunningMemberIsNotStoppedToJoinItsOwnCluster() {
        answers.put("GET /node/process", "200 {\"state\":\"running\"}");
        answers.put("GET /nodes", "200 [{\"name\":\"rabbit@mq2\",\"running\":true}]");

        assertThat(run("-q", "join_cluster", "rabbit@mq2"))
                .isEqualTo(new Run(0, "The node is already a member of this cluster\n", ""));
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void aRunningNodeWithQueuesIsNotStoppedForAJoin() {
        answers.put("GET /node/process", "200 {\"state\":\"running\"}");
        answers.put("GET /nodes", "200 []");
        answers.put("GET /queues?disable_stats=true", "200 [{\"vhost\":\"/\",\"name\":\"q\"}]");

        Run run = run("join_cluster", "rabbit@mq2");

        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("rabbitmqctl stop_app", "may have queues");
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void aRunningNodeIsStoppedForAJoinAndStartedAgainAlsoIfThatFails() {
        answers.put("GET /node/process", "200 {\"state\":\"running\"}");
        answers.put("GET /nodes", "200 []");
        answers.put("GET /queues?disable_stats=true", "200 []");
        answers.put("POST /node/process/stop_app", "204");
        answers.put("POST /node/process/start_app", "204");
        String members =
                "other@localhost=127.0.0.1:1:2:3:" + server.getAddress().getPort();
        Map<String, String> settings = Map.of("RABBITMQ_ERLANG_COOKIE", "clover", "LEVERET_INITIAL_MEMBERS", members);

        for (String answer : List.of("200 {}", "400 {\"reason\":\"too old\"}")) {
            requests.clear();
            answers.put("POST /node/process/join_cluster", answer);
            assertThat(run(settings, "join_cluster", "other").status()).isEqualTo(answer.startsWith("200") ? 0 : 69);
            assertThat(requests.stream().filter(each -> each.startsWith("POST")))
                    .extracting(each -> each.split("[/ ]")[4])
                    .containsExactly("stop_app", "join_cluster", "start_app");
        }

        requests.clear();
        answers.put("GET /node", "503 {\"reason\":\"the peer is starting\"}");
        assertThat(run(settings, "join_cluster", "other").err()).contains("the peer is starting");
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void joiningNamesTheOtherNodeAndWhatWasLost() {
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        answers.put("POST /node/process/join_cluster", "200 {\"deleted_queues\":[{\"vhost\":\"/\",\"name\":\"q\"}]}");

        Run run = run("join_cluster", "--ram", "rabbit@mq2");

        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("with rabbit@mq2", "ram has no effect", "Deleted queue 'q' in vhost '/'");
        assertThat(requests).contains("POST /node/process/join_cluster {\"control\":\"mq2:15681\"}");
    }

    @Test
    void messagesAreSetAsideUnlessTheOperatorForcesTheirDeletion() {
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        for (String[] command : new String[][] {{"reset"}, {"join_cluster", "rabbit@mq2"}}) {
            String request = "POST /node/process/" + command[0];
            answers.put(request, "200 {\"set_aside\":[" + SetAsideVerbsTest.ORDERS + "]}");
            answers.put(request + "?discard=true", "200 {\"set_aside\":[]}");

            assertThat(run(command).out())
                    .contains(
                            "Set aside 200 messages of queue 'orders' in vhost '/' (id a1)",
                            "list_set_aside' and check each queue first",
                            "duplicates the messages of a mirrored queue",
                            "start_app");
            Run forced =
                    run(Stream.concat(Stream.of(command), Stream.of("--force")).toArray(String[]::new));
            assertThat(forced.status()).isZero();
            assertThat(forced.out()).doesNotContain("aside");
        }
    }

    @Test
    void onlyForceGivesUpTheQueuesOfAForgottenNode() {
        answers.put("GET /nodes", "200 [{\"name\":\"rabbit@mq2\",\"running\":false}]");
        answers.put("DELETE /nodes/rabbit%40mq2?lose=nothing", "400 {\"reason\":\"it is not forgotten\"}");
        answers.put("DELETE /nodes/rabbit%40mq2?lose=anything", """
                200 {"only_copies":[{"vhost":"/","name":"a","kind":"unmirrored"},
                {"vhost":"/","name":"b","kind":"not_in_sync"},{"vhost":"/","name":"c","kind":"stale_promotion"}]}""");

        Run refused = run("forget_cluster_node", "rabbit@mq2");
        assertThat(refused.status()).isEqualTo(CtlException.UNAVAILABLE);
        assertThat(refused.err()).contains("it is not forgotten");
        assertThat(run("forget_cluster_node", "--force", "rabbit@mq2").out())
                .contains(
                        "'a' in vhost '/' is lost",
                        "'b' in vhost '/' loses the messages",
                        "'c' in vhost '/' gets a leader");
    }

    @Test
    void aNodeTakesOnlyItsOwnNewName() {
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        answers.put("POST /node/process/rename", "200 {}");
        assertThat(run("rename_cluster_node", "x@a", "x@b", "x@c").status()).isNotZero();
        assertThat(run("rename_cluster_node", "x@a", "x@b").out()).contains("x@a has no effect here");
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void onlyAStoppedNodeForgetsAnotherOffline() {
        answers.put("GET /node/process", "200 {\"state\":\"paused\"}");
        assertThat(run("forget_cluster_node", "--offline", "rabbit@mq2").status())
                .isEqualTo(64);
        assertThat(requests).noneMatch(each -> each.startsWith("DELETE"));
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        run("forget_cluster_node", "--offline", "rabbit@mq2");
        assertThat(requests).anyMatch(each -> each.startsWith("DELETE /node/process/members/rabbit"));
    }

    @Test
    void theReportOfAForcedStartHasALineForEachQueue() {
        answers.put(
                "GET /node/process/force_boot",
                "200 [{\"vhost\":\"/\",\"name\":\"q\",\"outcome\":\"merged\","
                        + "\"held\":5,\"came_back\":3,\"may_come_twice\":3,\"abandoned\":0}]");
        assertThat(run("force_boot_report").out()).contains("/\tq\tmerged\t5\t3\t3\t0");
    }
}
