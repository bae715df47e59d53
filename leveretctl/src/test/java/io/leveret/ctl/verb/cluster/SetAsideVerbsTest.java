package io.leveret.ctl.verb.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.CtlException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SetAsideVerbsTest extends CtlTest {
    static final String ORDERS = """
            {"id":"a1","vhost":"/","name":"orders","messages":200,"message_bytes":900,"since":"then","reason":"a reset"}""";
    private static final String UNKNOWN = "{\"id\":\"b2\",\"messages\":1}";
    private static final String LIST = "GET /node/process/set-aside";
    private static final String RESTORE_ORDERS = "POST /node/set-aside/a1/restore";
    private static final String RESTORE_UNKNOWN = "POST /node/set-aside/b2/restore";

    @BeforeEach
    void prepare() {
        answers.put(LIST, "200 [" + ORDERS + "," + UNKNOWN + "]");
    }

    @Test
    void theListHasARowForEachQueue() {
        assertThat(run("-q", "list_set_aside").out().lines())
                .containsExactly(
                        "id\tvhost\tname\tmessages\tmessage_bytes\tsince\treason",
                        "a1\t/\torders\t200\t900\tthen\ta reset",
                        "b2\t\t\t1\t\t\t");
    }

    @Test
    void nothingChangesUnlessTheChoiceIsClear() {
        assertThat(List.of(
                        run("discard_set_aside"),
                        run("discard_set_aside", "--all", "a1"),
                        run("discard_set_aside", "--all", "--vhost", "other"),
                        run("discard_set_aside", "a1", "typo"),
                        run("restore_set_aside"),
                        run("restore_set_aside", "a1", "typo")))
                .allMatch(each -> each.status() != 0 && each.err().contains("list_set_aside"));
        assertThat(requests).containsOnly(LIST);
    }

    @Test
    void discardingDeletesOnlyWhatIsNamed() {
        answers.put("DELETE /node/process/set-aside/b2", "204");
        assertThat(run("discard_set_aside", "b2", "b2").out())
                .containsOnlyOnce("Deleted 1 message of an unknown queue (id b2)");
        assertThat(requests).containsExactly(LIST, "DELETE /node/process/set-aside/b2");
    }

    @Test
    void aRestoreNamesTheOtherQueue() {
        answers.put(RESTORE_UNKNOWN, "200 {\"vhost\":\"v\",\"name\":\"-a %\",\"done\":true}");
        assertThat(run("restore_set_aside", "b2", "--queue=-a %", "--vhost", "v")
                        .out())
                .contains("Restored 1 message of an unknown queue (id b2) to queue '-a %' in vhost 'v'");
        assertThat(requests).contains(RESTORE_UNKNOWN + " {\"vhost\":\"v\",\"name\":\"-a %\"}");
    }

    @Test
    void aQueueThatWaitsUnsuccessfullyFailsTheCommandButNotTheOthers() {
        answers.put(RESTORE_ORDERS, "503 {\"reason\":\"publishers are blocked\"}");
        answers.put(RESTORE_UNKNOWN, "200 {\"done\":true}");

        Run run = run("restore_set_aside", "--all", "-t", "1");

        assertThat(run.status()).isEqualTo(CtlException.UNAVAILABLE);
        assertThat(run.out())
                .containsOnlyOnce("Waiting up to 1 s: publishers are blocked")
                .contains("Restored 1 message")
                .doesNotContain("orders");
        assertThat(run.err()).contains("Cannot restore 200 messages of queue 'orders'", "publishers are blocked");
    }

    @Test
    void theStatusNamesThemOnOneLineEach() {
        answers.put("GET /nodes", "200 []");
        answers.put("GET /overview", "200 {}");
        answers.put("GET /feature-flags", "200 []");
        answers.put("GET /members", """
                200 [{"name":"a","set_aside":{"queues":3,"first":[%s]}},
                {"name":"b","set_aside":{"queues":0,"first":[]}},{"name":"old"}]""".formatted(ORDERS.replace("orders", "x\\ny")));

        assertThat(run("cluster_status").out())
                .containsSubsequence(
                        "Node: a",
                        "\n  has set aside 200 messages of queue 'x\\x0ay' in vhost '/' (id a1)\n",
                        "2 more queues",
                        "leveretctl -n a list_set_aside",
                        "duplicates the messages of a mirrored queue",
                        "restore_set_aside ID",
                        "Node: b")
                .doesNotContain("--all")
                .containsOnlyOnce("discard_set_aside");
    }

    @Test
    void idsAreCompleted() {
        answers.put(LIST + "?disable_stats=true", answers.remove(LIST));
        assertThat(run("--auto-complete", "restore_set_aside", "").out().lines())
                .containsExactly("a1", "b2");
        assertThat(run("--auto-complete", "discard_set_aside", "a1", "b").out().lines())
                .containsExactly("b2");
    }

    @Test
    void aNodeOfTheLastReleaseLacksTheCommands() {
        version = 2;
        answers.remove(LIST);
        assertThat(run("list_set_aside").err()).contains("earlier release");
    }

    @Test
    void messagesThatAnotherCommandTakesMeanwhileFailNeitherCommand() {
        answers.put("DELETE /node/process/set-aside/b2", "204");
        answers.put(RESTORE_UNKNOWN, "200 {\"done\":true}");
        for (String command : List.of("discard_set_aside", "restore_set_aside")) {
            prepare();
            afterRequest = () -> {};
            assertThat(run(command, "--all").status())
                    .as("a 404 for a listed id")
                    .isNotZero();
            afterRequest = () -> answers.put(LIST, "200 [" + UNKNOWN + "]");
            Run run = run(command, "--all");
            assertThat(run.status()).isZero();
            assertThat(run.err()).contains("skipped 200 messages of queue 'orders'");
            assertThat(run.out()).contains("(id b2)").doesNotContain("orders");
        }
    }
}
