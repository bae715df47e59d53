package io.leveret.node.control.http;

import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Receivers;
import io.leveret.node.runtime.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Accepts only requests that are signed with the cluster secret, recent, addressed to this process and not replayed.
 * Nonces are kept for twice the allowed clock skew; older replays fail the age check. Thread-safe.
 */
public final class RequestGuard {
    /** Maximum number of stored nonces; beyond it, requests are refused. Far above two minutes of normal traffic. */
    static final int MAX_NONCES = 200_000;

    private static final int MIN_NONCE_LENGTH = 16;
    private static final int MAX_NONCE_LENGTH = 100;

    private final ControlSignature signature;
    private final NodeClock clock;
    private final String receiverId;
    private final ControlTls tls;
    private final Map<String, Long> seenNonces = new LinkedHashMap<>();

    /** @param receiverId a random id for this process, which must not contain a dot */
    public RequestGuard(ControlSignature signature, NodeClock clock, String receiverId, ControlTls tls) {
        this.receiverId = receiverId;
        this.tls = tls;
        this.signature = signature;
        this.clock = clock;
    }

    /** Rejects a request that is unsigned, stale or replayed. The caller must check the body against the digest. */
    void check(ControlSignature.Request request, String digest, String requestSignature) {
        long now = clock.currentTimeMillis();
        long sentAtMillis = parseTimestamp(request.millis());
        if (!signature.matches(request, digest, requestSignature)) {
            throw unauthorized(
                    "the request signature is missing or invalid: check that both sides have the same cluster secret");
        }
        if (Math.abs(now - sentAtMillis) > ControlSignature.SKEW_MILLIS_MAX) {
            throw unauthorized("the request is too old, or the clocks of the machines differ by more than a minute");
        }
        if (request.nonce().length() < MIN_NONCE_LENGTH || request.nonce().length() > MAX_NONCE_LENGTH) {
            throw unauthorized("the nonce must have 16 to 100 characters");
        }
        if (!Receivers.isFor(receiverId, request.nonce())) {
            throw new ControlApiException(
                    Receivers.MISDIRECTED, "misdirected", "the request was signed for another node process");
        }
        recordNonce(request.nonce(), now);
    }

    /** Returns this process's random id. Every response carries it, so that clients can sign requests for it. */
    String receiverId() {
        return receiverId;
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

    private synchronized void recordNonce(String nonce, long now) {
        Iterator<Map.Entry<String, Long>> oldest = seenNonces.entrySet().iterator();
        while (oldest.hasNext() && oldest.next().getValue() < now - 2 * ControlSignature.SKEW_MILLIS_MAX) {
            oldest.remove();
        }
        if (seenNonces.containsKey(nonce)) {
            throw unauthorized("replayed request: its nonce was already used");
        }
        if (seenNonces.size() >= MAX_NONCES) {
            throw ControlApiException.unavailable("this node has had " + MAX_NONCES
                    + " management requests in two minutes, which is its limit. Send fewer, and try again");
        }
        seenNonces.put(nonce, now);
    }

    static ControlApiException unauthorized(String reason) {
        return new ControlApiException(401, ControlSignature.REFUSED, reason);
    }
}
