package io.leveret.ctl.client;

import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.Receivers;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Sends requests to the control API of one node. The cluster's secret signs every request and is never sent. */
public final class ControlClient {
    public static final Json JSON = new Json();
    /** The reason that a node answers with when its process runs, but its broker is stopped. */
    private static final String STOPPED = "the broker on this node is stopped";

    private static final int CONNECT_MILLIS = 5_000;
    private static final int NONCE_BYTES = 18;

    private final NodeAddress address;
    private final Supplier<String> secret;
    private final int timeoutMillis;
    private final SecureRandom random = new SecureRandom();
    private final Receivers receivers = new Receivers();

    /**
     * @param secret asked only for a request, because some commands need no node
     * @param timeoutMillis how long to wait for an answer; 0 means without a limit
     */
    public ControlClient(NodeAddress address, Supplier<String> secret, int timeoutMillis) {
        this.address = address;
        this.secret = secret;
        this.timeoutMillis = timeoutMillis;
    }

    public ControlClient withoutTimeout() {
        return new ControlClient(address, secret, 0);
    }

    /** The node's answer, with its version of the control API. */
    public record Answer(int status, JsonNode body, int version) {
        public boolean isOk() {
            return status < 300;
        }

        public boolean isMissing() {
            return status == 404;
        }

        public String reason() {
            JsonNode reason = body.path("reason");
            if (reason.isArray()) {
                return reason.values().stream().map(word -> word.asString("")).collect(Collectors.joining(" "));
            }
            return reason.asString("status " + status);
        }

        String error() {
            return body.path("error").asString("");
        }
    }

    /** The full name of the node. */
    public String node() {
        return address.node();
    }

    public NodeAddress address() {
        return address;
    }

    /** The state of the node's process, such as {@code starting}. */
    public String state() {
        return ask("GET", "/node/process", null).body().path("state").asString("");
    }

    /** Joins segments to a path and percent-encodes each. */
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

    /** Returns the body of a successful answer. Any other answer makes the command fail. */
    public JsonNode get(String path) {
        return accepted(ask("GET", path, null)).body();
    }

    /** @param body a tree, a map or a list, which is sent as JSON */
    public Answer ask(String method, String path, @Nullable Object body) {
        return ask(method, path, body, "");
    }

    /** @param reason sent to the clients whose connections the request closes; may be empty */
    public Answer ask(String method, String path, @Nullable Object body, String reason) {
        byte[] bytes = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        Answer answer;
        try {
            answer = send(method, "/control" + path, bytes, reason);
        } catch (SocketTimeoutException e) {
            throw new CtlFailure(
                    CtlFailure.TIMED_OUT,
                    "Error: operation on node " + node() + " timed out. Timeout value used: " + timeoutMillis);
        } catch (IOException e) {
            throw new NodeUnreachable(address, String.valueOf(e.getMessage()));
        }
        if (answer.status == 503 && answer.reason().equals(STOPPED)) {
            throw new UsageFailure("Error: this command requires the 'rabbit' app to be running on the target node. "
                    + "Start it with '%s start_app'.");
        }
        if (answer.status == 401 && answer.error().equals(ControlSignature.REFUSED)) {
            throw new NodeUnreachable(address, answer.reason());
        }
        return answer;
    }

    /** Returns a successful answer. Any other answer makes the command fail. */
    public static Answer accepted(Answer answer) {
        if (answer.isOk()) {
            return answer;
        }
        if (answer.isMissing() && answer.version() < ControlVersion.CURRENT) {
            throw CtlFailure.error(
                    CtlFailure.UNAVAILABLE,
                    "not_found\nThe node runs an earlier release, which may lack this command.");
        }
        throw CtlFailure.error(CtlFailure.UNAVAILABLE, answer.isMissing() ? "not_found" : answer.reason());
    }

    private Answer send(String method, String target, byte[] body, String reason) throws IOException {
        HttpURLConnection connection = request(method, target, body, reason);
        if (receivers.isMisdirected(
                node(), connection.getResponseCode(), connection.getHeaderField(Receivers.HEADER))) {
            connection = request(method, target, body, reason);
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new Answer(
                    status,
                    in == null ? MissingNode.getInstance() : parsed(in.readAllBytes()),
                    ControlVersion.of(connection.getHeaderField(ControlVersion.HEADER)));
        }
    }

    private HttpURLConnection request(String method, String target, byte[] body, String reason) throws IOException {
        boolean isBareIpv6 = address.host().contains(":") && !address.host().startsWith("[");
        String host = isBareIpv6 ? "[" + address.host() + "]" : address.host();
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://" + host + ":" + address.port() + target)
                .toURL()
                .openConnection();
        connection.setConnectTimeout(timeoutMillis == 0 ? CONNECT_MILLIS : Math.min(timeoutMillis, CONNECT_MILLIS));
        connection.setReadTimeout(timeoutMillis);
        connection.setRequestMethod(method);
        connection.setRequestProperty(ControlVersion.HEADER, String.valueOf(ControlVersion.CURRENT));
        String millis = Long.toString(System.currentTimeMillis());
        byte[] unique = new byte[NONCE_BYTES];
        random.nextBytes(unique);
        String nonce = receivers.nonce(node(), unique);
        ControlSignature.Request request = new ControlSignature.Request(method, target, "", millis, nonce);
        connection.setRequestProperty(ControlSignature.TIME_HEADER, millis);
        connection.setRequestProperty(ControlSignature.NONCE_HEADER, nonce);
        connection.setRequestProperty(ControlSignature.BODY_HEADER, ControlSignature.digest(body));
        connection.setRequestProperty(
                ControlSignature.SIGNATURE_HEADER, new ControlSignature(secret.get()).sign(request, body));
        if (!reason.isEmpty()) {
            connection.setRequestProperty("X-Reason", reason);
        }
        if (body.length > 0) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(body.length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
        }
        return connection;
    }

    private static JsonNode parsed(byte[] bytes) {
        try {
            return bytes.length == 0 ? MissingNode.getInstance() : JSON.readTree(bytes);
        } catch (JacksonException e) {
            return MissingNode.getInstance();
        }
    }
}
