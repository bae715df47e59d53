package io.leveret.node.cluster.peer;

import io.leveret.model.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import javax.crypto.Mac;

/**
 * The proof that a node has the cluster secret: HMAC-SHA256 over the node's role, the format version, both nonces and
 * both node names. The secret itself is never sent. A proof is not valid for another connection or for the other role.
 */
record PeerProof(int version, byte[] initiatorNonce, byte[] acceptorNonce, String initiator, String acceptor) {
    static final int NONCE_BYTES = 32;
    static final int PROOF_BYTES = 32;

    byte[] initiatorProof(byte[] secret) {
        return compute(secret, "leveret link caller");
    }

    byte[] acceptorProof(byte[] secret) {
        return compute(secret, "leveret link called");
    }

    static boolean isEqual(byte[] expected, byte[] actual) {
        return MessageDigest.isEqual(expected, actual);
    }

    private byte[] compute(byte[] secret, String role) {
        Mac mac = Digests.hmacSha256(secret);
        addField(mac, role.getBytes(StandardCharsets.UTF_8));
        addField(mac, ByteBuffer.allocate(4).putInt(version).array());
        addField(mac, initiatorNonce);
        addField(mac, acceptorNonce);
        addField(mac, initiator.getBytes(StandardCharsets.UTF_8));
        addField(mac, acceptor.getBytes(StandardCharsets.UTF_8));
        return mac.doFinal();
    }

    /** Adds a length-prefixed field, so that different field lists never produce the same bytes. */
    private static void addField(Mac mac, byte[] value) {
        mac.update(ByteBuffer.allocate(4).putInt(value.length).flip());
        mac.update(value);
    }
}
