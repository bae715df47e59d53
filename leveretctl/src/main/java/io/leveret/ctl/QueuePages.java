package io.leveret.ctl;

import io.leveret.ctl.ControlClient.Answer;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import tools.jackson.databind.JsonNode;

/** The messages of one queue in a running cluster, page by page. A queue that does not exist has none. */
final class QueuePages implements Iterator<JsonNode> {
    private static final int GONE = 410;
    /** The node has done nothing, so the request may be repeated. */
    private static final int UNAVAILABLE = 503;

    private static final int AWAIT_SECONDS = 60;

    private final Call call;
    private final String vhost;
    private final String name;
    private final String advice;
    private JsonNode cursor = Texts.NODES.objectNode();
    private JsonNode page = Texts.NODES.arrayNode();
    private long count;

    /** @param advice what an operator should do after a failure */
    QueuePages(Call call, String vhost, String name, String advice) {
        this.call = call;
        this.vhost = vhost;
        this.name = name;
        this.advice = advice;
    }

    @Override
    public boolean hasNext() {
        while (page.isEmpty() && cursor.isObject()) {
            Answer answer = ask("read", cursor);
            JsonNode body = answer.status() == GONE ? Texts.NODES.objectNode() : accepted(answer, "read");
            page = body.path("messages");
            cursor = body.path("next");
        }
        return !page.isEmpty();
    }

    @Override
    public JsonNode next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        JsonNode taken = page;
        page = Texts.NODES.arrayNode();
        count += taken.size();
        return taken;
    }

    /** How many messages were read. */
    long count() {
        return count;
    }

    /** Returns when the queue has confirmed all these messages. */
    void append(JsonNode messages) {
        accepted(ask("write", Map.of("messages", messages)), "fill");
    }

    private Answer ask(String action, Object body) {
        return Await.result(
                Await.seconds(call, AWAIT_SECONDS),
                () -> call.client().ask("POST", ControlClient.path("backup", vhost, name, action), body),
                answer -> answer.status() != UNAVAILABLE);
    }

    private JsonNode accepted(Answer answer, String verb) {
        if (!answer.isOk()) {
            throw failure(
                    verb,
                    answer.isMissing()
                            ? "a node must be upgraded first, because its version has no backups"
                            : answer.reason());
        }
        if (verb.equals("read") && !answer.body().has("messages")) {
            throw failure(verb, "the answer of the node was cut off");
        }
        return answer.body();
    }

    CtlFailure failure(String verb, String why) {
        return CtlFailure.error(CtlFailure.UNAVAILABLE, "Cannot " + verb + " " + this + ": " + why + ". " + advice);
    }

    @Override
    public String toString() {
        return "queue '" + name + "' in vhost '" + vhost + "'";
    }
}
