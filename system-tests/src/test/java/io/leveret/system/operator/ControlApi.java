package io.leveret.system.operator;

import io.leveret.model.control.ControlSignature;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** Asks one chosen node through its control API, where the admin would ask any. Any thread. */
final class ControlApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final ControlSignature signature = new ControlSignature(Cluster.SECRET);

    ControlApi(Cluster cluster) {
        this.cluster = cluster;
    }

    JsonNode get(int node, String path) throws IOException, InterruptedException {
        return send(node, "GET", path, "").json();
    }

    /**
     * @param path below {@code /control}
     * @param body JSON with single quotes
     * @throws IOException also when the node refuses
     */
    BrokerCluster.Answer send(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        String target = "/control" + path;
        String millis = Long.toString(System.currentTimeMillis());
        String nonce = UUID.randomUUID().toString();
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + cluster.host(node) + ":" + cluster.controlPort(node) + target))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(bytes))
                .header(ControlSignature.TIME_HEADER, millis)
                .header(ControlSignature.NONCE_HEADER, nonce)
                .header(ControlSignature.BODY_HEADER, ControlSignature.digest(bytes))
                .header(
                        ControlSignature.SIGNATURE_HEADER,
                        signature.sign(new ControlSignature.Request(method, target, "", millis, nonce), bytes))
                .build();
        HttpResponse<String> response = cluster.http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException("rabbit%d answers %s %s with %d %s"
                    .formatted(node, method, path, response.statusCode(), response.body()));
        }
        return new BrokerCluster.Answer(response.statusCode(), response.body());
    }
}
