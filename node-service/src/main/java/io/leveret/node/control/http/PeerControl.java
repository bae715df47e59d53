package io.leveret.node.control.http;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.SignedClient;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends requests to the control APIs of the other nodes. Any thread. */
public final class PeerControl {
    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final Duration ANSWER = Duration.ofSeconds(15);

    private final SignedClient client;
    private final HttpTransport transport = new HttpTransport(CONNECT);

    public PeerControl(ControlSignature signature, NodeClock clock, Randomness randomness, boolean isTlsRequired) {
        this.client = new SignedClient(signature, clock::currentTimeMillis, randomness::fill, isTlsRequired);
    }

    /** The answer of another node. */
    public record PeerAnswer(int status, byte[] body) {}

    /** @param path the encoded path after {@code /control}, with its query */
    public CompletionStage<PeerAnswer> ask(ClusterImage image, NodeName node, String method, String path, byte[] body) {
        MemberAddress address = image.addresses().get(node);
        if (address == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no address of " + node));
        }
        return ask(address.control(), method, path, body);
    }

    /** @param address as host:port */
    public CompletionStage<PeerAnswer> ask(String address, String method, String path, byte[] body) {
        return client.sendAsync(ControlRequest.of(address, method, "/control" + path, body, ANSWER), transport)
                .thenApply(response -> new PeerAnswer(response.status(), response.body()));
    }
}
