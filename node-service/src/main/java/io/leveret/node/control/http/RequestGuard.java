package io.leveret.node.control.http;

import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.Receivers;
import io.leveret.node.runtime.NodeClock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Accepts requests that are signed with the cluster's secret, recent, for this process, and not repeated. Nonces are remembered for twice
 * the allowed clock difference. After that a repeated request is refused because of its age. The lock is held only for
 * one lookup in a map. Any thread.
 */
public final class RequestGuard {
    /**
     * Maximum number of remembered requests. Normal clients send fewer within two minutes. Further requests are
     * refused.
     */
    private static final int MAX_NONCES = 200_000;

    private static final int MIN_NONCE_LENGTH = 16;
    private static final int MAX_NONCE_LENGTH = 100;

    private final ControlSignature signature;
    private final NodeClock clock;
    private final String receiverId;
    private final ControlTls tls;
    private final Map<String, Long> seenNonces = new LinkedHashMap<>();

    /** @param receiverId a random name for this process, without a dot */
    public RequestGuard(ControlSignature signature, NodeClock clock, String receiverId, ControlTls tls) {
        this.receiverId = receiverId;
        this.tls = tls;
        this.signature = signature;
        this.clock = clock;
    }

    /**
     * Throws a refusal unless the request is signed, recent and new.
     *
     * @param digest of the body, which the caller has yet to read and compare
     */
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
        if (!tryRecordNonce(request.nonce(), now)) {
            throw unauthorized("replayed request: its nonce was already used");
        }
    }

    /** The name of this process, which every answer must have. */
    String receiverId() {
        return receiverId;
    }

    /** The headers for a misdirected request. Its signature was right, so a stranger gets no voucher. */
    Map<String, String> voucherHeaders(String nonce) {
        List<String> vouchers = tls.certificates().stream()
                .map(each -> signature.vouch(nonce, each))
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

    private synchronized boolean tryRecordNonce(String nonce, long now) {
        Iterator<Map.Entry<String, Long>> oldest = seenNonces.entrySet().iterator();
        while (oldest.hasNext() && oldest.next().getValue() < now - 2 * ControlSignature.SKEW_MILLIS_MAX) {
            oldest.remove();
        }
        return seenNonces.size() < MAX_NONCES && seenNonces.putIfAbsent(nonce, now) == null;
    }

    static ControlApiException unauthorized(String reason) {
        return new ControlApiException(401, ControlSignature.REFUSED, reason);
    }
}
