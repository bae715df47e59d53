package io.leveret.node.control.http;

import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Receivers;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Accepts only requests that are signed with the cluster secret, recent, addressed to this process and not replayed.
 * A request is recent if its nonce starts with an unexpired receiver id ({@link Receivers}), whatever the caller's
 * clock says. Nonces are kept for twice the lifetime of an id; older replays fail the age check. Thread-safe.
 */
public final class RequestGuard {
    /** Maximum number of stored nonces; beyond it, requests are refused. Far above two minutes of normal traffic. */
    static final int MAX_NONCES = 200_000;

    private static final int MIN_NONCE_LENGTH = 16;
    private static final int MAX_NONCE_LENGTH = 100;
    private static final int RECEIVER_ID_BYTES = 12;
    private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(ControlSignature.SKEW_MILLIS_MAX);
    private static final long ROTATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ControlSignature signature;
    private final NodeClock clock;
    private final Randomness randomness;
    private final ControlTls tls;
    private final Map<String, SeenNonce> seenNonces = new LinkedHashMap<>();
    private final Deque<ReceiverId> receiverIds = new ArrayDeque<>();

    /** The latest timestamp of an evicted nonce without a receiver id. Stops replays after the clock is set back. */
    private long evictedUntilMillis = Long.MIN_VALUE;

    private record ReceiverId(String value, long issuedAtNanos, long issuedAtMillis) {}

    /** {@code sentAtMillis} is {@link Long#MIN_VALUE} if the nonce has a receiver id. */
    private record SeenNonce(long seenAtNanos, long sentAtMillis) {}

    public RequestGuard(ControlSignature signature, NodeClock clock, Randomness randomness, ControlTls tls) {
        this.randomness = randomness;
        this.tls = tls;
        this.signature = signature;
        this.clock = clock;
    }

    /** Rejects a request that is unsigned, stale or replayed. The caller must check the body against the digest. */
    void check(ControlSignature.Request request, String digest, String requestSignature) {
        if (!signature.matches(request, digest, requestSignature)) {
            throw unauthorized(
                    "the request signature is missing or invalid: check that both sides have the same cluster secret");
        }
        if (request.nonce().length() < MIN_NONCE_LENGTH || request.nonce().length() > MAX_NONCE_LENGTH) {
            throw unauthorized("the nonce must have 16 to 100 characters");
        }
        checkFreshness(request.nonce(), parseTimestamp(request.millis()));
    }

    private synchronized void checkFreshness(String nonce, long sentAtMillis) {
        evictExpired();
        if (Receivers.isAddressed(nonce)) {
            if (receiverIds.stream().noneMatch(id -> Receivers.isFor(id.value(), nonce))) {
                throw new ControlApiException(
                        Receivers.MISDIRECTED,
                        "misdirected",
                        "the request is too old, or was signed for another node process");
            }
            recordNonce(nonce, Long.MIN_VALUE);
        } else {
            if (Math.abs(clock.currentTimeMillis() - sentAtMillis) > ControlSignature.SKEW_MILLIS_MAX) {
                throw unauthorized(
                        "the request is too old, or the clocks of the machines differ by more than a minute");
            }
            if (sentAtMillis <= evictedUntilMillis) {
                throw unauthorized("the request may be too old, because this node's clock was set back."
                        + " Upgrade the caller, or restart the node");
            }
            recordNonce(nonce, sentAtMillis);
        }
    }

    /** Returns a receiver id that is valid for at least 50 more seconds. Every response carries one. */
    synchronized String issueReceiverId() {
        evictExpired();
        long now = clock.nanoTime();
        if (receiverIds.isEmpty() || now - receiverIds.getLast().issuedAtNanos() >= ROTATION_NANOS) {
            byte[] id = new byte[RECEIVER_ID_BYTES];
            randomness.fill(id);
            receiverIds.addLast(new ReceiverId(HexFormat.of().formatHex(id), now, clock.currentTimeMillis()));
        }
        return receiverIds.getLast().value();
    }

    /**
     * Returns a header with HMACs of this node's TLS certificates, which lets a caller with the cluster secret trust
     * them. Sent only in the "misdirected" response to a validly signed request, so never to unauthenticated callers.
     */
    Map<String, String> voucherHeaders(String nonce) {
        List<String> vouchers = tls.certificates().stream()
                .map(cert -> signature.vouch(nonce, cert))
                .toList();
        return vouchers.isEmpty() ? Map.of() : Map.of(Receivers.TLS_HEADER, String.join(",", vouchers));
    }

    private static long parseTimestamp(String millis) {
        try {
            return Long.parseLong(millis);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private void evictExpired() {
        long nanos = clock.nanoTime();
        long millis = clock.currentTimeMillis();
        // The monotonic clock may stop while the machine is suspended, so either clock expires an id.
        receiverIds.removeIf(id -> nanos - id.issuedAtNanos() > MAX_AGE_NANOS
                || millis - id.issuedAtMillis() > ControlSignature.SKEW_MILLIS_MAX);
        Iterator<SeenNonce> oldest = seenNonces.values().iterator();
        while (oldest.hasNext()) {
            SeenNonce seen = oldest.next();
            if (nanos - seen.seenAtNanos() <= 2 * MAX_AGE_NANOS) {
                break;
            }
            evictedUntilMillis = Math.max(evictedUntilMillis, seen.sentAtMillis());
            oldest.remove();
        }
    }

    private void recordNonce(String nonce, long sentAtMillis) {
        if (seenNonces.containsKey(nonce)) {
            throw unauthorized("replayed request: its nonce was already used");
        }
        if (seenNonces.size() >= MAX_NONCES) {
            throw ControlApiException.unavailable("this node has had " + MAX_NONCES
                    + " management requests in two minutes, which is its limit. Send fewer, and try again");
        }
        seenNonces.put(nonce, new SeenNonce(clock.nanoTime(), sentAtMillis));
    }

    static ControlApiException unauthorized(String reason) {
        return new ControlApiException(401, ControlSignature.REFUSED, reason);
    }
}
