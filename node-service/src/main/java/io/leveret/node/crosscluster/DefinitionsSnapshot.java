package io.leveret.node.crosscluster;

import java.util.UUID;

/** The definitions of a vhost, encoded by {@link VhostDefinitions}. */
@SuppressWarnings("ArrayRecordComponent") // snapshots are compared by digest, never by equals
record DefinitionsSnapshot(long digest, byte[] bytes) {
    static DefinitionsSnapshot of(byte[] bytes) {
        UUID hash = UUID.nameUUIDFromBytes(bytes);
        return new DefinitionsSnapshot(hash.getMostSignificantBits() ^ hash.getLeastSignificantBits(), bytes);
    }
}
