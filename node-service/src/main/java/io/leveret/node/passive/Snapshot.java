package io.leveret.node.passive;

import java.util.UUID;

/** The definitions of a vhost, encoded by {@link VhostDefinitions}. */
@SuppressWarnings("ArrayRecordComponent") // never compared: the digest is
record Snapshot(long digest, byte[] bytes) {
    static Snapshot of(byte[] bytes) {
        UUID hash = UUID.nameUUIDFromBytes(bytes);
        return new Snapshot(hash.getMostSignificantBits() ^ hash.getLeastSignificantBits(), bytes);
    }
}
