package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import java.util.Iterator;
import java.util.NoSuchElementException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Iterates page by page over the messages of a queue in a running cluster. A missing queue yields no pages. */
public final class MessagePageIterator implements Iterator<JsonNode> {
    private final QueueBackupClient queue;
    private final String advice;
    private JsonNode cursor = ValueFormatter.newObject();
    private JsonNode page = ValueFormatter.NODES.arrayNode();
    private long count;
    private boolean isQueueDeleted;
    private boolean hasBinaryKeys;

    /** Creates an iterator. {@code advice} is appended to error messages, to tell the operator what to do. */
    public MessagePageIterator(Invocation call, String vhost, String name, String advice) {
        this.queue = new QueueBackupClient(call, vhost, name);
        this.advice = advice;
    }

    @Override
    public boolean hasNext() {
        while (page.isEmpty() && cursor.isObject() && !isQueueDeleted) {
            JsonNode response = read(0);
            if (!response.path("messages").path(0).has("part") || fetchRemainingParts(response)) {
                page = response.path("messages");
                cursor = response.path("next");
            }
        }
        return !page.isEmpty();
    }

    /** Fetches the remaining chunks of a large message. Returns false if the message has since left the queue. */
    private boolean fetchRemainingParts(JsonNode response) {
        ObjectNode message = (ObjectNode) response.path("messages").path(0);
        long size = message.remove("part").path("size").asLong(0);
        ArrayNode chunks = (ArrayNode) message.path("body");
        for (long offset = decodedSize(chunks); offset < size; offset = decodedSize(chunks)) {
            JsonNode nextResponse = read(offset);
            JsonNode nextPart = nextResponse.path("messages").path(0);
            if (!nextPart.has("part") || !idOf(nextResponse).equals(idOf(response))) {
                return false;
            }
            chunks.addAll((ArrayNode) nextPart.path("body"));
        }
        return true;
    }

    /** Returns the id of a large message. It fills a whole page, so its id is the cursor for the next page. */
    private static JsonNode idOf(JsonNode response) {
        return response.path("next").path("after");
    }

    /** Returns the decoded size of the Base64 chunks, in bytes. */
    static long decodedSize(Iterable<JsonNode> chunks) {
        long bytes = 0;
        for (JsonNode chunk : chunks) {
            String text = chunk.asString("");
            bytes += text.length() / 4 * 3L - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
        }
        return bytes;
    }

    private JsonNode read(long offset) {
        Response response = queue.read(offset, cursor);
        if (response.status() == QueueBackupClient.GONE) {
            isQueueDeleted = true;
            return ValueFormatter.newObject();
        }
        String error = QueueBackupClient.errorOf(response, "messages");
        if (!error.isEmpty()) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Cannot read " + queue + ": " + error + ". " + advice);
        }
        return response.body();
    }

    @Override
    public JsonNode next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        JsonNode result = page;
        page = ValueFormatter.NODES.arrayNode();
        count += result.size();
        hasBinaryKeys |= result.values().stream().anyMatch(message -> message.has("key_base64"));
        queue.reportProgress(count);
        return result;
    }

    /** Whether iteration ended because the queue was deleted. */
    public boolean isQueueDeleted() {
        return isQueueDeleted;
    }

    /** Whether a message read so far has a routing key that is not UTF-8. */
    public boolean hasBinaryKeys() {
        return hasBinaryKeys;
    }

    /** Returns the number of messages read so far. */
    public long count() {
        return count;
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}
