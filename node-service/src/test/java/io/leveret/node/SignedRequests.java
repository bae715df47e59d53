package io.leveret.node;

import io.leveret.model.MemberAddress;
import io.leveret.model.control.ControlSignature;
import io.leveret.node.server.ControlFixture;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Asks the control API of a node that has {@link ControlFixture#SECRET}. */
public final class SignedRequests {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private SignedRequests() {}

    /** @param body JSON with single quotes */
    public static HttpResponse<String> send(
            MemberAddress address, String method, String target, String body, String user) throws Exception {
        String millis = Long.toString(System.currentTimeMillis());
        String nonce = UUID.randomUUID().toString();
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        String signature = new ControlSignature(ControlFixture.SECRET)
                .sign(new ControlSignature.Request(method, target, user, millis, nonce), bytes);
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address.control() + target))
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(bytes))
                        .header(ControlSignature.TIME_HEADER, millis)
                        .header(ControlSignature.NONCE_HEADER, nonce)
                        .header(ControlSignature.USER_HEADER, user)
                        .header(ControlSignature.BODY_HEADER, ControlSignature.digest(bytes))
                        .header(ControlSignature.SIGNATURE_HEADER, signature)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
