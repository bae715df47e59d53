package io.leveret.ctl.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CommandCompleter;
import io.leveret.ctl.CtlTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands with which an operator looks into a node. */
class DiagnosticVerbsTest extends CtlTest {
    private void answer(String request, String json) {
        answers.put(request, "200 " + json.replace('\'', '"'));
    }

    @Test
    void aStreamPrintsEachNewLineOnceAndNamesItsGaps() {
        answer("GET /node/log", "{'next':7}");
        answer("GET /node/log?from=7", "{'items':['a','b'],'missed':3,'next':12}");
        answer("GET /node/log?from=12", "{'next':12}");
        assertThat(run("log_tail_stream", "-d", "1", "-q"))
                .isEqualTo(
                        new Run(0, "(3 lines skipped: the log is written faster than it can be streamed)\na\nb\n", ""));
    }

    @Test
    void levelsHaveTheNamesOfRabbitMq() {
        answer("PUT /node/log/level", "");
        assertThat(run("set_log_level", "none").status()).isZero();
        assertThat(run("set_log_level", "bogus").status()).isEqualTo(69);
        assertThat(requests).containsExactly("PUT /node/log/level {\"level\":\"off\"}");
    }

    @Test
    void idleThreadsAreNotStuck() {
        answer("GET /node/threads", """
                [{'id':1,'name':'leveret-loop-1','state':'runnable','stack':['Native.epollWait']},
                 {'id':2,'name':'leveret-loop-2','state':'waiting','stack':['Unsafe.park']},
                 {'id':3,'name':'worker','state':'waiting','stack':['Unsafe.park']},
                 {'id':4,'name':'journal','state':'runnable','stack':['force0']}]""");
        assertThat(run("maybe_stuck", "-i", "1").out())
                .contains("Found 2 ", "leveret-loop-2: waiting", "journal: runnable\n\tat force0");
    }

    @Test
    void aPausedNodeSaysSo() {
        List.of(
                        "nodes",
                        "nodes/rabbit1%40localhost",
                        "overview",
                        "feature-flags",
                        "vhosts?disable_stats=true",
                        "node/maintenance")
                .forEach(path -> answer("GET /" + path, "{}"));
        answer("GET /node/process", "{'state':'paused'}");
        for (String command : List.of("status", "cluster_status")) {
            assertThat(run(command, "-q").out()).contains("is paused and serves no clients");
            assertThat(run(command, "--formatter", "json").out()).contains("\"state\":\"paused\"");
        }
    }

    @Test
    void aProcessIdOfAnotherMachineStopsNothing() {
        answer("GET /node/runtime", "{'pid':7,'host':'elsewhere'}");
        assertThat(run("shutdown").err()).contains("runs on elsewhere");
    }

    @Test
    void aPeekShowsTheMessageAtItsPosition() {
        answer("GET /queues/%2F/q", "{}");
        answer(
                "POST /backup/%2F/q/read?offset=0",
                "{'messages':[{},{'exchange':'x','key':'k','body':['YQ==','Gw==']}]}");
        assertThat(run("peek", "q", "2", "-s").out()).isEqualTo("x\tk\t2\ta\\033\n");
        assertThat(run("peek", "q", "3").err()).contains("does not have a message at that position");
    }

    @ParameterizedTest
    @CsvSource({
        "-n a@b log_t, log_tail log_tail_stream", "log_tail --nu, --number", "set_log_level w, warning",
        "list_queues name dur, durable", "purge_queue -p shop o, orders", "--vhost=shop peek o, orders",
        "-p shop purge_queue orders o, ''", "delete_user o, ''"
    })
    void theLastWordIsCompleted(String typed, String candidates) {
        answer("GET /queues/shop?disable_stats=true", "[{'name':'orders'},{'name':'o\\nx'},{'name':'bills'}]");
        Run completed = run((CommandCompleter.OPTION + " " + typed).split(" "));
        assertThat(completed.out().strip().replace('\n', ' ')).isEqualTo(candidates);
        assertThat(completed.err()).isEmpty();
    }
}
