package io.leveret.model;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A node's name, host and ports, as used by peers, the admin server and the CLI. An IPv6 host is in brackets. */
public record MemberAddress(
        NodeName name, String host, int linkPort, int hazelcastPort, int raftPort, int controlPort) {
    /** The default port of the control API. */
    public static final int CONTROL_PORT = 15_681;

    private static final int LINK_PORT = 25_672;
    private static final int HAZELCAST_PORT = 5_701;
    private static final int RAFT_PORT = 25_681;

    private static final int FIELD_COUNT = 5;
    /** A colon that is not part of an IPv6 address in brackets. */
    private static final Pattern COLON = Pattern.compile(":(?![^\\[]*\\])");

    /**
     * Parses {@code name=host}, which uses the default ports, or {@code name=host:link:hazelcast:raft:control}.
     *
     * @throws IllegalArgumentException when the text is malformed
     */
    public static MemberAddress parse(String text) {
        int equalsIndex = text.indexOf('=');
        String[] parts = COLON.split(text.substring(equalsIndex + 1).strip(), -1);
        if (equalsIndex < 1 || parts[0].isEmpty() || (parts.length != 1 && parts.length != FIELD_COUNT)) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not name=host or name=host:link:hazelcast:raft:control");
        }
        NodeName name = new NodeName(text.substring(0, equalsIndex).strip());
        return parts.length == 1
                ? new MemberAddress(name, parts[0], LINK_PORT, HAZELCAST_PORT, RAFT_PORT, CONTROL_PORT)
                : new MemberAddress(
                        name,
                        parts[0],
                        Values.port(parts[1]),
                        Values.port(parts[2]),
                        Values.port(parts[3]),
                        Values.port(parts[4]));
    }

    /** Parses a comma-separated list, which may be blank. Throws {@link IllegalArgumentException} if malformed. */
    public static List<MemberAddress> parseAll(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.split(",")).map(entry -> parse(entry.strip())).toList();
    }

    /** Returns this address with all four ports raised by the offset. */
    public MemberAddress plusPortOffset(int offset) {
        return new MemberAddress(
                name, host, linkPort + offset, hazelcastPort + offset, raftPort + offset, controlPort + offset);
    }

    /** The address of the control API, as {@code host:port}. */
    public String control() {
        return host + ":" + controlPort;
    }

    /** Formats the address in the syntax that {@link #parse} accepts. */
    @Override
    public String toString() {
        return name + "=" + host + ":" + linkPort + ":" + hazelcastPort + ":" + raftPort + ":" + controlPort;
    }
}
