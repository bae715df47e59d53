package io.leveret.node.control.http;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.SignedClient;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.PeerHosts;
import io.leveret.node.runtime.Randomness;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends requests to the control APIs of the other nodes. Thread-safe. */
public final class PeerControlClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    /** Header that marks a request as forwarded, so that only the first node records it in the audit timeline. */
    private static final Map<String, String> VIA_NODE = Map.of(TimelineEntry.VIA_HEADER, TimelineEntry.Author.NODE);

    private final SignedClient client;
    private final Duration timeout;
    private final HttpTransport transport = new HttpTransport(CONNECT_TIMEOUT);

    public PeerControlClient(ControlSignature signature, NodeClock clock, Randomness random, boolean isTlsRequired) {
        this(signature, clock, random, isTlsRequired, RESPONSE_TIMEOUT);
    }

    PeerControlClient(
            ControlSignature signature, NodeClock clock, Randomness random, boolean isTlsRequired, Duration timeout) {
        this.timeout = timeout;
        this.client = new SignedClient(signature, clock::currentTimeMillis, random::fill, isTlsRequired);
    }

    /** A response from another node. {@code isTls} is true if it was received over TLS. */
    public record PeerControlResponse(int status, byte[] body, boolean isTls) {}

    /** Sends a request to a node. {@code path} is the URL-encoded path after {@code /control}, including the query. */
    public CompletionStage<PeerControlResponse> request(
            ClusterImage image, NodeName node, String method, String path, byte[] body) {
        MemberAddress address = image.addresses().get(node);
        if (address == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the address of node " + node + " is unknown"));
        }
        return send(node.value(), address.control(), method, path, body);
    }

    /** @param address the node's control address, as host:port */
    public CompletionStage<PeerControlResponse> request(String address, String method, String path, byte[] body) {
        return send(address, address, method, path, body);
    }

    /** Returns how far a node's clock was ahead of this node's at its last response, or null if that is unknown. */
    public @Nullable Long clockOffsetMillis(ClusterImage image, NodeName node) {
        MemberAddress address = image.addresses().get(node);
        return address == null ? null : client.clockOffsets().get(PeerHosts.rewrite(address.control()));
    }

    private CompletionStage<PeerControlResponse> send(
            String target, String address, String method, String path, byte[] body) {
        return client.sendAsync(
                        ControlRequest.of(PeerHosts.rewrite(address), method, "/control" + path, body, timeout)
                                .withHeaders(VIA_NODE),
                        transport)
                .thenApply(response -> new PeerControlResponse(
                        response.status(),
                        response.body(),
                        "https".equals(response.uri().getScheme())))
                .exceptionallyCompose(e -> CompletableFuture.failedFuture(withTarget(target, Causes.unwrap(e))));
    }

    /** Adds the target node to a network error's message. A {@link ConnectException} (nothing sent) keeps its type. */
    private Throwable withTarget(String target, Throwable cause) {
        if (!(cause instanceof IOException)) {
            return cause;
        }
        String message = Causes.requestFailed(target, timeout, cause);
        return cause instanceof ConnectException ? new ConnectException(message) : new IOException(message);
    }
}
