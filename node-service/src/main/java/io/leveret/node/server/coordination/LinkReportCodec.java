package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.placement.LinkMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Encodes a node's report on its links. See docs/internals/formats.md, "Link services". */
final class LinkReportCodec {
    private LinkReportCodec() {}

    static ByteBuffer encode(LinkMap.Report report) {
        int nameBytes = Stream.concat(report.working().stream(), report.broken().stream())
                .mapToInt(node -> Short.BYTES + toBytes(node).length)
                .sum();
        ByteBuffer buffer = ByteBuffer.allocate(2 * Short.BYTES + nameBytes);
        writeNodes(buffer, report.working());
        writeNodes(buffer, report.broken());
        return buffer.flip();
    }

    /** @throws java.nio.BufferUnderflowException if the report is truncated */
    static LinkMap.Report decode(ByteBuffer buffer) {
        return new LinkMap.Report(readNodes(buffer), readNodes(buffer));
    }

    private static void writeNodes(ByteBuffer buffer, Set<NodeName> nodes) {
        buffer.putShort((short) nodes.size());
        nodes.stream()
                .sorted()
                .map(LinkReportCodec::toBytes)
                .forEach(name -> buffer.putShort((short) name.length).put(name));
    }

    private static Set<NodeName> readNodes(ByteBuffer buffer) {
        Set<NodeName> nodes = new HashSet<>();
        for (int remaining = Short.toUnsignedInt(buffer.getShort()); remaining > 0; remaining--) {
            byte[] name = new byte[Short.toUnsignedInt(buffer.getShort())];
            buffer.get(name);
            nodes.add(new NodeName(new String(name, StandardCharsets.UTF_8)));
        }
        return Set.copyOf(nodes);
    }

    private static byte[] toBytes(NodeName node) {
        return node.value().getBytes(StandardCharsets.UTF_8);
    }
}
