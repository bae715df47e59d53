package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that browse and move messages. */
class MessageVerbsTest extends CtlTest {
    private static final String BROWSE = "POST /queues/%2F/q/browse";
    private static final String MESSAGE = "{'id':'1-1-9','position':8,'state':'ready','payload_bytes':5,"
            + "'dead_letter':{'summary':'rejected in a\\u001b[2J just now'},"
            + "'content':{'routing_key':'k\\n','payload':'x\\u001b\\u009by','payload_encoding':'string',"
            + "'properties':{'message_id':'m','headers':{'a\\nstate':'\\u0007'}}}}";

    private void respond(String request, String json) {
        answers.put(request, "200 " + json.replace('\'', '"'));
    }

    @Test
    void aSearchContinuesAfterAnEmptyPageAndEscapesContent() {
        respond(BROWSE, "{'messages':[],'position':5,'total':9,'next':'1-1-5','until':'1-1-9'}");
        afterRequest = () -> respond(BROWSE, "{'messages':[" + MESSAGE + "],'until':'1-1-9'}");

        assertThat(run("list_messages", "q", "--body", "x").out())
                .contains("Searched 5 of 9 messages")
                .endsWith("1-1-9\t8\tready\tk\\012\t5\trejected in a\\033[2J just now\tx\\033\\233y\n");
        assertThat(requests.get(1)).contains("\"body\":\"x\"", "\"after\":\"1-1-5\"", "\"until\":\"1-1-9\"");
        assertThat(run("list_messages", "q", "--formatter", "json").out()).doesNotContain("\u001b", "\u009b");
    }

    @Test
    void anUnfinishedSearchIsNotASuccess() {
        respond(BROWSE, "{'messages':[],'position':5,'total':9,'next':'1-1-5','until':'1-1-9'}");
        assertThat(run("count_messages", "q", "--timeout", "0").status()).isEqualTo(75);
    }

    @Test
    void theGroupsOfAllPagesAreAddedUp() {
        String group = "{'reason':'expired','source_queue':'a','count':2}";
        respond(BROWSE, "{'groups':[" + group + "],'next':'1-1-5','until':'1-1-9'}");
        afterRequest = () -> respond(BROWSE, "{'groups':[{'count':3}," + group + "]}");
        assertThat(run("count_messages", "q", "-s").out()).isEqualTo("expired\ta\t4\n\t\t3\n");
    }

    @Test
    void aShownMessageCannotForgeALineOrControlTheTerminal() {
        respond("GET /queues/%2F/q/messages/1-1-9?truncate=1048576", MESSAGE);
        assertThat(run("show_message", "q", "1-1-9").out())
                .contains("message_id: m\n", "header a\\012state: \\007\n")
                .doesNotContain("\u001b", "\u009b");
    }

    @Test
    void aBodyIsSavedOnlyInANewFile(@TempDir Path directory) {
        respond("GET /queues/%2F/q/messages/1-1-9/body?offset=0", "{'size':3,'data':'/wA='}");
        respond("GET /queues/%2F/q/messages/1-1-9/body?offset=2", "{'size':3,'data':'Gw=='}");
        Path file = directory.resolve("body");

        assertThat(run("show_message", "q", "1-1-9", "--output", file.toString())
                        .status())
                .isZero();
        assertThat(run("show_message", "q", "1-1-9", "--output", file.toString())
                        .err())
                .contains("exists already");
        assertThat(file).hasBinaryContent(new byte[] {-1, 0, 27});
    }

    @Test
    void aMoveIsAwaitedAndFailsIfMessagesStay() {
        respond("POST /queues/%2F/q/extended-moves", "{'id':'m','state':'running'}");
        respond(
                "GET /queues/%2F/q/moves",
                "[{'id':'m','state':'done','moved':2,'scanned':9,'total':9,'destinations':{'a':2},'kept':{'it is unacked':1}}]");

        Run run = run("requeue_messages", "q", "--reason", "rejected", "--rate", "5");

        assertThat(requests.get(0)).contains("\"filter\":{\"reason\":\"rejected\"}", "\"rate\":5");
        assertThat(run.out())
                .isEqualTo("Moved 2, and examined 9 of 9 messages\n  2 to queue a\n"
                        + "  1 left in the queue, because it is unacked\n");
        assertThat(run.status()).isEqualTo(69);
    }

    @Test
    void aMoveWhoseNodeHasFailedIsNotASuccess() {
        respond("POST /queues/%2F/q/moves", "{'id':'m','node':'b@h','state':'running'}");
        respond("GET /queues/%2F/q/moves", "[]");
        assertThat(run("move_messages", "q", "to").err()).contains("b@h ran the move");
    }

    @Test
    void neitherAnOlderNodeNorAnEmptyVariableSelectsEveryMessage() {
        assertThat(run("requeue_messages", "q", "--text", "").status()).isEqualTo(65);
        assertThat(run("requeue_messages", "q", "--ids", "").err()).contains("older release");
        assertThat(run("requeue_messages", "q", "--dry-run").err()).contains("older release");
        assertThat(requests).hasSize(2).allMatch(request -> request.contains("/extended-moves"));
        assertThat(requests.get(0)).contains("\"ids\":[]");
    }
}
