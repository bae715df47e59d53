package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes prove to each other that they have the same secret, before any other frame is read:
 *
 * <pre>
 * caller                                            called
 * HELLO(version, nonce, boot, names)      →
 *                                         ←         CHALLENGE(version, nonce, boot, name, proof of the called)
 * PROOF(proof of the caller, its point)   →
 *                                         ←         WELCOME(point of the called)
 * </pre>
 *
 * The points tell whether the connection goes on with an earlier link, and from where ({@link ResumePosition}).
 *
 * <p>Either side may refuse with REFUSED(reason). A probe is the same exchange, after which the caller closes the
 * connection. Owned by the connection's executor.
 */
final class PeerHandshake implements PeerFrameDecoder.Sink {
    /** The version of the link format: of frames, of the handshake, and of the services' payloads. */
    static final int VERSION = 1;

    static final int MAGIC = 0x4c56524c;
    /** A connection whose handshake takes longer is closed. */
    static final int SECONDS_MAX = 5;

    private static final int FLAG_PROBE = 1;
    private static final int POINT_BYTES = 16;

    /** Takes the result of the handshake: one method is called once. */
    interface Callback {
        /** The caller asks where its link with this process of the peer, if there is one, goes on. */
        default ResumePosition pointOf(String peer, long peerBoot) {
            return ResumePosition.NONE;
        }

        /**
         * Both sides have the same secret. The called node opens the link, or goes on with it, and sends {@link
         * PeerHandshake#welcome}.
         *
         * @param point of the other side
         */
        void proved(String peer, long peerBoot, boolean isProbe, ResumePosition point);

        void refused(String peer, PeerRefusal reason);

        void failed(String reason);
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
    private final Callback outcome;
    private ExpectedFrame waiting;
    private boolean isProbe;
    private String peer;
    private long peerBoot;
    private @Nullable PeerProof proof;

    private PeerHandshake(
            PeerConfig config, Channel channel, byte[] nonce, Callback outcome, ExpectedFrame first, String peer) {
        this.config = config;
        this.channel = channel;
        this.nonce = nonce;
        this.outcome = outcome;
        this.waiting = first;
        this.peer = peer;
    }

    static PeerHandshake called(PeerConfig config, Channel channel, byte[] nonce, Callback outcome) {
        return new PeerHandshake(
                config, channel, nonce, outcome, ExpectedFrame.HELLO, String.valueOf(channel.remoteAddress()));
    }

    /** @param expected the name of the called node; empty for a probe, which accepts any */
    static PeerHandshake calling(PeerConfig config, Channel channel, byte[] nonce, Callback outcome, String expected) {
        PeerHandshake handshake = new PeerHandshake(config, channel, nonce, outcome, ExpectedFrame.CHALLENGE, expected);
        handshake.isProbe = expected.isEmpty();
        handshake.sendHello();
        return handshake;
    }

    private void sendHello() {
        byte[] caller = config.self().value().getBytes(StandardCharsets.UTF_8);
        byte[] called = peer.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(64 + caller.length + called.length);
        out.putInt(MAGIC).putShort((short) VERSION).put((byte) (isProbe ? FLAG_PROBE : 0));
        out.put(nonce).putLong(config.boot());
        putText(out, caller);
        putText(out, called);
        send(PeerFrame.HELLO, out.flip());
    }

    @Override
    public void frame(int classByte, int type, ByteBuffer payload) {
        try {
            if (classByte != PeerFrame.CONTROL) {
                broken("a frame before the handshake");
            } else if (type == PeerFrame.REFUSED) {
                refusedByPeer(payload.get());
            } else if (type == PeerFrame.HELLO && waiting == ExpectedFrame.HELLO) {
                onHello(payload);
            } else if (type == PeerFrame.CHALLENGE && waiting == ExpectedFrame.CHALLENGE) {
                onChallenge(payload);
            } else if (type == PeerFrame.PROOF && waiting == ExpectedFrame.PROOF) {
                onProof(payload);
            } else if (type == PeerFrame.WELCOME && waiting == ExpectedFrame.WELCOME) {
                waiting = ExpectedFrame.NOTHING;
                outcome.proved(peer, peerBoot, isProbe, pointFrom(payload));
            } else {
                broken("frame " + type + " is not expected while waiting for " + waiting);
            }
        } catch (BufferUnderflowException e) {
            broken("frame " + type + " is too short");
        }
    }

    private void onHello(ByteBuffer in) {
        if (in.getInt() != MAGIC) {
            broken("the remote host does not speak the inter-node protocol");
            return;
        }
        int version = in.getShort();
        if (version != VERSION) {
            refuse(PeerRefusal.WRONG_VERSION);
            return;
        }
        isProbe = (in.get() & FLAG_PROBE) != 0;
        byte[] callerNonce = nonceFrom(in);
        peerBoot = in.getLong();
        String caller = text(in);
        String called = text(in);
        peer = caller;
        String self = config.self().value();
        if (!isProbe && caller.equals(self)) {
            refuse(PeerRefusal.SAME_NAME);
        } else if (!called.isEmpty() && !called.equals(self)) {
            refuse(PeerRefusal.WRONG_NAME);
        } else if (!isProbe && caller.compareTo(self) > 0) {
            broken("wrong direction: this node opens the connection to that peer");
        } else {
            PeerProof exchange = new PeerProof(VERSION, callerNonce, nonce, caller, self);
            proof = exchange;
            waiting = ExpectedFrame.PROOF;
            sendChallenge(exchange, self.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void sendChallenge(PeerProof exchange, byte[] self) {
        ByteBuffer out = ByteBuffer.allocate(96 + self.length);
        out.putShort((short) VERSION).put(nonce).putLong(config.boot());
        putText(out, self);
        out.put(exchange.ofCalled(config.secret()));
        send(PeerFrame.CHALLENGE, out.flip());
    }

    private void onChallenge(ByteBuffer in) {
        if (in.getShort() != VERSION) {
            refuse(PeerRefusal.WRONG_VERSION);
            return;
        }
        byte[] calledNonce = nonceFrom(in);
        peerBoot = in.getLong();
        String called = text(in);
        byte[] shown = new byte[PeerProof.PROOF_BYTES];
        in.get(shown);
        boolean isOther = !isProbe && !called.equals(peer);
        peer = called;
        PeerProof exchange =
                new PeerProof(VERSION, nonce, calledNonce, config.self().value(), called);
        if (isOther) {
            refuse(PeerRefusal.WRONG_NAME);
        } else if (!PeerProof.isEqual(exchange.ofCalled(config.secret()), shown)) {
            refuse(PeerRefusal.WRONG_SECRET);
        } else {
            waiting = ExpectedFrame.WELCOME;
            ResumePosition point = isProbe ? ResumePosition.NONE : outcome.pointOf(peer, peerBoot);
            ByteBuffer out = ByteBuffer.allocate(PeerProof.PROOF_BYTES + POINT_BYTES);
            send(PeerFrame.PROOF, put(out.put(exchange.ofCaller(config.secret())), point));
        }
    }

    private void onProof(ByteBuffer in) {
        byte[] shown = new byte[PeerProof.PROOF_BYTES];
        in.get(shown);
        ResumePosition point = pointFrom(in);
        if (proof == null || !PeerProof.isEqual(proof.ofCaller(config.secret()), shown)) {
            refuse(PeerRefusal.WRONG_SECRET);
        } else {
            waiting = ExpectedFrame.NOTHING;
            outcome.proved(peer, peerBoot, isProbe, point);
        }
    }

    /**
     * Tells the caller that the link is open. The called node sends this before any frame of the link.
     *
     * @param point with another link number than the caller's, if a new link begins
     */
    void welcome(ResumePosition point) {
        send(PeerFrame.WELCOME, put(ByteBuffer.allocate(POINT_BYTES), point));
    }

    private static ByteBuffer put(ByteBuffer out, ResumePosition point) {
        return out.putLong(point.link()).putLong(point.received()).flip();
    }

    private static ResumePosition pointFrom(ByteBuffer in) {
        return new ResumePosition(in.getLong(), in.getLong());
    }

    private void refuse(PeerRefusal reason) {
        waiting = ExpectedFrame.NOTHING;
        send(PeerFrame.REFUSED, ByteBuffer.wrap(new byte[] {(byte) reason.ordinal()}));
        outcome.refused(peer, reason);
    }

    private void refusedByPeer(int code) {
        waiting = ExpectedFrame.NOTHING;
        PeerRefusal[] reasons = PeerRefusal.values();
        outcome.refused(peer, code >= 0 && code < reasons.length ? reasons[code] : PeerRefusal.WRONG_VERSION);
    }

    @Override
    public void broken(String reason) {
        if (waiting != ExpectedFrame.NOTHING) {
            waiting = ExpectedFrame.NOTHING;
            outcome.failed(reason);
        }
    }

    @Override
    public void closed() {
        broken("the connection was closed");
    }

    private void send(int type, ByteBuffer payload) {
        ByteBuf out = channel.alloc().buffer(PeerFrame.sizeOf(payload));
        PeerFrame.append(out, new CRC32C(), PeerFrame.CONTROL, type, payload);
        channel.writeAndFlush(out);
    }

    private static byte[] nonceFrom(ByteBuffer in) {
        byte[] value = new byte[PeerProof.NONCE_BYTES];
        in.get(value);
        return value;
    }

    private static void putText(ByteBuffer out, byte[] text) {
        out.putShort((short) text.length).put(text);
    }

    private static String text(ByteBuffer in) {
        int length = in.getShort() & 0xffff;
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
