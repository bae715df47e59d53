package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Mutual authentication, in which two nodes prove that they share the secret before any other frame is read:
 *
 * <pre>
 * initiator                                         acceptor
 * HELLO(version, nonce, boot, names)      →
 *                                         ←         CHALLENGE(version, nonce, boot, name, acceptor's proof)
 * PROOF(initiator's proof, its position)  →
 *                                         ←         WELCOME(acceptor's position)
 * </pre>
 *
 * The positions determine whether the connection resumes an earlier link, and from where ({@link ResumePosition}).
 *
 * <p>Either side may refuse with REFUSED(reason). A probe is the same exchange, after which the initiator closes the
 * connection. Owned by the connection's executor.
 */
final class PeerHandshake implements PeerFrameDecoder.Sink {
    /** Version of the link protocol, which covers the frames, the handshake and the services' payloads. */
    static final int VERSION = 1;

    static final int MAGIC = 0x4c56524c;
    /** A connection whose handshake takes longer is closed. */
    static final int TIMEOUT_SECONDS = 5;

    private static final int FLAG_PROBE = 1;
    private static final int POSITION_BYTES = 16;

    /** Receives the result of the handshake, which is reported exactly once. */
    interface Callback {
        /** Called on the initiator. Returns the resume position of the link to this peer process, if there is one. */
        default ResumePosition prepareResume(String peer, long peerBoot) {
            return ResumePosition.NONE;
        }

        /**
         * Called when both sides have proved that they have the cluster secret. {@code position} is the peer's. The
         * accepting node then opens or resumes the link, and calls {@link PeerHandshake#sendWelcome}.
         */
        void onAuthenticated(String peer, long peerBoot, boolean isProbe, ResumePosition position);

        void onRefused(String peer, PeerRefusal reason);

        void onFailed(String reason);
    }

    private enum ExpectedFrame {
        HELLO,
        CHALLENGE,
        PROOF,
        WELCOME,
        NOTHING
    }

    private final PeerConfig config;
    private final Channel channel;
    private final byte[] nonce;
    private final Callback callback;
    private ExpectedFrame expected;
    private boolean isProbe;
    private String peer;
    private long peerBoot;
    private @Nullable PeerProof proof;

    private PeerHandshake(
            PeerConfig config, Channel channel, byte[] nonce, Callback callback, ExpectedFrame first, String peer) {
        this.config = config;
        this.channel = channel;
        this.nonce = nonce;
        this.callback = callback;
        this.expected = first;
        this.peer = peer;
    }

    static PeerHandshake forAcceptor(PeerConfig config, Channel channel, byte[] nonce, Callback callback) {
        return new PeerHandshake(
                config, channel, nonce, callback, ExpectedFrame.HELLO, String.valueOf(channel.remoteAddress()));
    }

    /** @param expectedPeer the name of the node to connect to, or empty for a probe, which accepts any name */
    static PeerHandshake forInitiator(
            PeerConfig config, Channel channel, byte[] nonce, Callback callback, String expectedPeer) {
        PeerHandshake handshake =
                new PeerHandshake(config, channel, nonce, callback, ExpectedFrame.CHALLENGE, expectedPeer);
        handshake.isProbe = expectedPeer.isEmpty();
        handshake.sendHello();
        return handshake;
    }

    private void sendHello() {
        byte[] initiator = config.self().value().getBytes(StandardCharsets.UTF_8);
        byte[] acceptor = peer.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(64 + initiator.length + acceptor.length);
        out.putInt(MAGIC).putShort((short) VERSION).put((byte) (isProbe ? FLAG_PROBE : 0));
        out.put(nonce).putLong(config.boot());
        putText(out, initiator);
        putText(out, acceptor);
        send(PeerFrame.HELLO, out.flip());
    }

    @Override
    public void onFrame(int classByte, int type, ByteBuffer payload) {
        try {
            if (classByte != PeerFrame.CONTROL) {
                onProtocolError("a frame before the handshake");
            } else if (type == PeerFrame.REFUSED) {
                onRefusedByPeer(payload.get());
            } else if (type == PeerFrame.HELLO && expected == ExpectedFrame.HELLO) {
                onHello(payload);
            } else if (type == PeerFrame.CHALLENGE && expected == ExpectedFrame.CHALLENGE) {
                onChallenge(payload);
            } else if (type == PeerFrame.PROOF && expected == ExpectedFrame.PROOF) {
                onProof(payload);
            } else if (type == PeerFrame.WELCOME && expected == ExpectedFrame.WELCOME) {
                expected = ExpectedFrame.NOTHING;
                callback.onAuthenticated(peer, peerBoot, isProbe, readPosition(payload));
            } else {
                onProtocolError("frame " + type + " is not expected while waiting for " + expected);
            }
        } catch (BufferUnderflowException e) {
            onProtocolError("frame " + type + " is too short");
        }
    }

    private void onHello(ByteBuffer in) {
        if (in.getInt() != MAGIC) {
            onProtocolError("the remote host does not speak the inter-node protocol");
            return;
        }
        int version = in.getShort();
        if (version != VERSION) {
            refuse(PeerRefusal.WRONG_VERSION);
            return;
        }
        isProbe = (in.get() & FLAG_PROBE) != 0;
        byte[] initiatorNonce = readNonce(in);
        peerBoot = in.getLong();
        String initiator = readText(in);
        String acceptor = readText(in);
        peer = initiator;
        String self = config.self().value();
        if (!isProbe && initiator.equals(self)) {
            refuse(PeerRefusal.SAME_NAME);
        } else if (!acceptor.isEmpty() && !acceptor.equals(self)) {
            refuse(PeerRefusal.WRONG_NAME);
        } else if (!isProbe && initiator.compareTo(self) > 0) {
            onProtocolError("wrong direction: this node opens the connection to that peer");
        } else {
            PeerProof proofInput = new PeerProof(VERSION, initiatorNonce, nonce, initiator, self);
            proof = proofInput;
            expected = ExpectedFrame.PROOF;
            sendChallenge(proofInput, self.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void sendChallenge(PeerProof proofInput, byte[] self) {
        ByteBuffer out = ByteBuffer.allocate(96 + self.length);
        out.putShort((short) VERSION).put(nonce).putLong(config.boot());
        putText(out, self);
        out.put(proofInput.acceptorProof(config.secret()));
        send(PeerFrame.CHALLENGE, out.flip());
    }

    private void onChallenge(ByteBuffer in) {
        if (in.getShort() != VERSION) {
            refuse(PeerRefusal.WRONG_VERSION);
            return;
        }
        byte[] acceptorNonce = readNonce(in);
        peerBoot = in.getLong();
        String acceptor = readText(in);
        byte[] receivedProof = new byte[PeerProof.PROOF_BYTES];
        in.get(receivedProof);
        boolean isWrongPeer = !isProbe && !acceptor.equals(peer);
        peer = acceptor;
        PeerProof proofInput =
                new PeerProof(VERSION, nonce, acceptorNonce, config.self().value(), acceptor);
        if (isWrongPeer) {
            refuse(PeerRefusal.WRONG_NAME);
        } else if (!PeerProof.isEqual(proofInput.acceptorProof(config.secret()), receivedProof)) {
            refuse(PeerRefusal.WRONG_SECRET);
        } else {
            expected = ExpectedFrame.WELCOME;
            ResumePosition position = isProbe ? ResumePosition.NONE : callback.prepareResume(peer, peerBoot);
            ByteBuffer out = ByteBuffer.allocate(PeerProof.PROOF_BYTES + POSITION_BYTES);
            send(PeerFrame.PROOF, putPosition(out.put(proofInput.initiatorProof(config.secret())), position));
        }
    }

    private void onProof(ByteBuffer in) {
        byte[] receivedProof = new byte[PeerProof.PROOF_BYTES];
        in.get(receivedProof);
        ResumePosition position = readPosition(in);
        if (proof == null || !PeerProof.isEqual(proof.initiatorProof(config.secret()), receivedProof)) {
            refuse(PeerRefusal.WRONG_SECRET);
        } else {
            expected = ExpectedFrame.NOTHING;
            callback.onAuthenticated(peer, peerBoot, isProbe, position);
        }
    }

    /**
     * Notifies the initiator that the link is open. The acceptor sends this before any other frame of the link. For a
     * new link, the position's link id differs from the one that the initiator sent.
     */
    void sendWelcome(ResumePosition position) {
        send(PeerFrame.WELCOME, putPosition(ByteBuffer.allocate(POSITION_BYTES), position));
    }

    private static ByteBuffer putPosition(ByteBuffer out, ResumePosition position) {
        return out.putLong(position.linkId()).putLong(position.receivedBytes()).flip();
    }

    private static ResumePosition readPosition(ByteBuffer in) {
        return new ResumePosition(in.getLong(), in.getLong());
    }

    private void refuse(PeerRefusal reason) {
        expected = ExpectedFrame.NOTHING;
        send(PeerFrame.REFUSED, ByteBuffer.wrap(new byte[] {(byte) reason.ordinal()}));
        callback.onRefused(peer, reason);
    }

    private void onRefusedByPeer(int code) {
        expected = ExpectedFrame.NOTHING;
        PeerRefusal[] reasons = PeerRefusal.values();
        callback.onRefused(peer, code >= 0 && code < reasons.length ? reasons[code] : PeerRefusal.WRONG_VERSION);
    }

    @Override
    public void onProtocolError(String reason) {
        if (expected != ExpectedFrame.NOTHING) {
            expected = ExpectedFrame.NOTHING;
            callback.onFailed(reason);
        }
    }

    @Override
    public void onClosed() {
        onProtocolError("the connection was closed");
    }

    private void send(int type, ByteBuffer payload) {
        ByteBuf out = channel.alloc().buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, new CRC32C(), PeerFrame.CONTROL, type, payload);
        channel.writeAndFlush(out);
    }

    private static byte[] readNonce(ByteBuffer in) {
        byte[] value = new byte[PeerProof.NONCE_BYTES];
        in.get(value);
        return value;
    }

    private static void putText(ByteBuffer out, byte[] text) {
        out.putShort((short) text.length).put(text);
    }

    private static String readText(ByteBuffer in) {
        int length = in.getShort() & 0xffff;
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
