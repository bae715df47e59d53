package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import java.util.Iterator;
import java.util.NoSuchElementException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The messages of one queue in a running cluster, page by page. A queue that does not exist has none. */
public final class MessagePageIterator implements Iterator<JsonNode> {
    private final QueueBackupClient queue;
    private final String advice;
    private JsonNode cursor = ValueFormatter.NODES.objectNode();
    private JsonNode page = ValueFormatter.NODES.arrayNode();
    private long count;
    private boolean isGone;

    /** @param advice what an operator should do after a failure */
    public MessagePageIterator(Invocation call, String vhost, String name, String advice) {
        this.queue = new QueueBackupClient(call, vhost, name);
        this.advice = advice;
    }

    @Override
    public boolean hasNext() {
        while (page.isEmpty() && cursor.isObject() && !isGone) {
            JsonNode answer = read(0);
            if (!answer.path("messages").path(0).has("part") || join(answer)) {
                page = answer.path("messages");
                cursor = answer.path("next");
            }
        }
        return !page.isEmpty();
    }

    /** Adds the other parts to the large message of this answer. False if it has left the queue meanwhile. */
    private boolean join(JsonNode answer) {
        ObjectNode message = (ObjectNode) answer.path("messages").path(0);
        long size = message.remove("part").path("size").asLong(0);
        ArrayNode pieces = (ArrayNode) message.path("body");
        for (long offset = bytes(pieces); offset < size; offset = bytes(pieces)) {
            JsonNode more = read(offset);
            JsonNode same = more.path("messages").path(0);
            if (!same.has("part") || !idOf(more).equals(idOf(answer))) {
                return false;
            }
            pieces.addAll((ArrayNode) same.path("body"));
        }
        return true;
    }

    /** A large message is alone on its page, so the next page begins after its id. */
    private static JsonNode idOf(JsonNode answer) {
        return answer.path("next").path("after");
    }

    /** The number of bytes in pieces of Base64. */
    static long bytes(Iterable<JsonNode> pieces) {
        long bytes = 0;
        for (JsonNode piece : pieces) {
            String text = piece.asString("");
            bytes += text.length() / 4 * 3L - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
        }
        return bytes;
    }

    private JsonNode read(long offset) {
        NodeResponse answer = queue.ask("read?offset=" + offset, cursor);
        if (answer.status() == QueueBackupClient.GONE) {
            isGone = true;
            return ValueFormatter.NODES.objectNode();
        }
        String fault = QueueBackupClient.fault(answer, "messages");
        if (!fault.isEmpty()) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Cannot read " + queue + ": " + fault + ". " + advice);
        }
        return answer.body();
    }

    @Override
    public JsonNode next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        JsonNode taken = page;
        page = ValueFormatter.NODES.arrayNode();
        count += taken.size();
        queue.passed(count);
        return taken;
    }

    /** Whether the pages have ended because the queue was deleted. */
    public boolean isGone() {
        return isGone;
    }

    /** How many messages were read. */
    public long count() {
        return count;
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}
