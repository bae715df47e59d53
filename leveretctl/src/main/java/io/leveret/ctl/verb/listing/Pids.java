package io.leveret.ctl.verb.listing;

import io.leveret.ctl.command.ValueFormatter;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import tools.jackson.databind.JsonNode;

/**
 * Generates Erlang-style process ids: {@code <node.number.number.0>}. Scripts read the node from such an id, and pass
 * it to close_connection. The numbers only distinguish the objects of one node.
 */
final class Pids {
    private Pids() {}

    static String ofQueue(JsonNode queue, String node) {
        return pid(
                node,
                queue.path("vhost").asString("") + "/" + queue.path("name").asString(""));
    }

    static String ofConnection(JsonNode connection) {
        return pid(
                connection.path("node").asString(""),
                connection.path("name").asString("") + ValueFormatter.toPlainText(connection.path("connected_at")));
    }

    static String ofChannel(String node, String channelName) {
        return pid(node, channelName);
    }

    private static String pid(String node, String identity) {
        CRC32 crc = new CRC32();
        crc.update(identity.getBytes(StandardCharsets.UTF_8));
        long value = crc.getValue();
        return "<" + node + "." + (value >>> 16) + "." + (value & 0xffff) + ".0>";
    }
}
