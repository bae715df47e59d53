package io.leveret.node.control.http;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.Receivers;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends requests to the control APIs of the other nodes. Any thread. */
public final class PeerControl {
    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final Duration ANSWER = Duration.ofSeconds(15);
    private static final int NONCE_BYTES = 18;

    private final ControlSignature signature;
    private final NodeClock clock;
    private final Randomness randomness;
    private final Receivers receivers = new Receivers();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT)
            .build();

    public PeerControl(ControlSignature signature, NodeClock clock, Randomness randomness) {
        this.signature = signature;
        this.clock = clock;
        this.randomness = randomness;
    }

    /** The answer of another node. */
    public record PeerAnswer(int status, byte[] body) {}

    /** Builds a path from its segments, and percent-encodes each. */
    public static String path(String... segments) {
        StringBuilder path = new StringBuilder();
        for (String segment : segments) {
            path.append('/').append(encoded(segment));
        }
        return path.toString();
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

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
        Request request = new Request(address, method, "/control" + path, body);
        return send(request)
                .thenCompose(response -> receivers.isMisdirected(
                                address,
                                response.statusCode(),
                                response.headers().firstValue(Receivers.HEADER).orElse(null))
                        ? send(request)
                        : CompletableFuture.completedFuture(response))
                .thenApply(response -> new PeerAnswer(response.statusCode(), response.body()));
    }

    /** @param target the path and the query, encoded */
    private record Request(String address, String method, String target, byte[] body) {}

    private CompletableFuture<HttpResponse<byte[]>> send(Request request) {
        String millis = Long.toString(clock.currentTimeMillis());
        byte[] random = new byte[NONCE_BYTES];
        randomness.fill(random);
        String nonce = receivers.nonce(request.address(), random);
        ControlSignature.Request signed =
                new ControlSignature.Request(request.method(), request.target(), "", millis, nonce);
        HttpRequest http = HttpRequest.newBuilder(URI.create("http://" + request.address() + request.target()))
                .timeout(ANSWER)
                .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()))
                .header("Content-Type", "application/json")
                .header(ControlVersion.HEADER, String.valueOf(ControlVersion.CURRENT))
                .header(ControlSignature.TIME_HEADER, millis)
                .header(ControlSignature.NONCE_HEADER, nonce)
                .header(ControlSignature.BODY_HEADER, ControlSignature.digest(request.body()))
                .header(ControlSignature.SIGNATURE_HEADER, signature.sign(signed, request.body()))
                .build();
        return client.sendAsync(http, HttpResponse.BodyHandlers.ofByteArray());
    }
}
