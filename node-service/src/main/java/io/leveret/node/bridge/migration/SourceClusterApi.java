package io.leveret.node.bridge.migration;

import io.leveret.model.Causes;
import io.leveret.model.PercentEncoding;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.HostUri;
import io.leveret.node.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP API of the cluster that is left. Its calls block. Any thread. */
public final class SourceClusterApi {
    private static final String WANTED = "the address of the other cluster must be that of its HTTP API, with an"
            + " administrator: http://user:password@host:15672";

    private static final int CONNECT_MILLIS_MAX = 5_000;
    private static final int SILENCE_MILLIS_MAX = 20_000;

    /** The definitions of 100,000 queues take about 20 MB. */
    private static final int ANSWER_BYTES_MAX = 64 << 20;

    private static final int UNAUTHORIZED = 401;
    private static final int REFUSAL_MIN = 400;
    private static final int OK_MAX = 299;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String base;
    private final String host;
    private final String user;
    private final String password;
    private final String amqpQuery;
    private final ClientTls tls;

    /** @param address such as {@code http://user:password@host:15672}, perhaps with the TLS parameters of an AMQP URI */
    public SourceClusterApi(String address) throws MigrationException {
        HostUri uri = parsed(address);
        if (uri.user() == null
                || uri.password() == null
                || !List.of("http", "https").contains(uri.scheme())) {
            throw new MigrationException(WANTED);
        }
        host = uri.host();
        user = uri.user();
        password = uri.password();

        base = uri.scheme() + "://" + host + (uri.port() < 0 ? "" : ":" + uri.port())
                + uri.rawPath().replaceFirst("/+$", "");
        try {
            tls = ClientTls.of(uri.options(), true);
        } catch (IllegalArgumentException e) {
            throw new MigrationException("the address of the other cluster " + e.getMessage());
        }
        // An AMQP URI is not verified by default.
        boolean needsVerify = uri.scheme().equals("https") && !uri.options().containsKey("verify");
        amqpQuery = needsVerify ? (uri.rawQuery() + "&verify=verify_peer").replaceFirst("^&", "") : uri.rawQuery();
    }

    /** The exception of an invalid URI has its text, so it is not passed on. */
    private static HostUri parsed(String address) throws MigrationException {
        try {
            return HostUri.parse(address);
        } catch (URISyntaxException e) {
            throw new MigrationException(
                    WANTED + ". Write special characters of a password as %40 for @, %2F for /, and so on");
        }
    }

    public String host() {
        return host;
    }

    /** The address without user and password. */
    public String shown() {
        return base;
    }

    /** @param path such as {@code /api/overview} */
    public JsonNode get(String path) throws MigrationException {
        return send("GET", path, null);
    }

    /** @param body null for none */
    public JsonNode send(String method, String path, @Nullable Object body) throws MigrationException {
        try {
            HttpURLConnection request = open(method, path);
            try {
                if (!method.equals("GET")) {
                    request.setDoOutput(true);
                    request.getOutputStream().write(body == null ? new byte[0] : JSON.writeValueAsBytes(body));
                }
                int status = request.getResponseCode();
                InputStream in = status >= REFUSAL_MIN ? request.getErrorStream() : request.getInputStream();
                byte[] answer = in == null ? new byte[0] : in.readNBytes(ANSWER_BYTES_MAX + 1);
                check(path, status, answer);
                return answer.length == 0 ? JSON.createObjectNode() : JSON.readTree(answer);
            } finally {
                request.disconnect();
            }
        } catch (IOException e) {
            throw new MigrationException("request to " + base + " failed: " + Causes.describe(e));
        } catch (JacksonException e) {
            throw new MigrationException(
                    base + path + " did not return JSON. Check that this is the address of RabbitMQ's HTTP API");
        }
    }

    /** The newer client of the JDK refuses host names with underscores. */
    private HttpURLConnection open(String method, String path) throws IOException {
        String credentials =
                Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        HttpURLConnection request =
                (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        if (request instanceof HttpsURLConnection secure) {
            tls.applyTo(secure);
        }
        request.setRequestMethod(method);
        request.setInstanceFollowRedirects(false);
        request.setConnectTimeout(CONNECT_MILLIS_MAX);
        request.setReadTimeout(SILENCE_MILLIS_MAX);
        request.setRequestProperty("Authorization", "Basic " + credentials);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty("Content-Type", "application/json");
        return request;
    }

    private void check(String path, int status, byte[] answer) throws MigrationException {
        if (status == UNAUTHORIZED) {
            throw new MigrationException("HTTP 401 from " + base + " for user '" + user
                    + "': the password is wrong, or the user lacks the tag 'administrator'");
        } else if (status > OK_MAX) {
            throw new MigrationException(
                    "HTTP " + status + " from " + base + path + ": " + new String(answer, StandardCharsets.UTF_8));
        } else if (answer.length > ANSWER_BYTES_MAX) {
            throw new MigrationException(
                    "the response from " + base + path + " exceeds the limit of " + (ANSWER_BYTES_MAX >> 20) + " MiB");
        }
    }

    /**
     * The AMQP addresses of its nodes, without a vhost. The first is the machine that answers the HTTP API. Nodes whose
     * host names are unknown here, or fit in no URI, are left out. They inherit the query parameters.
     * After HTTPS they have TLS, and are verified as it is.
     */
    public List<String> brokers() throws MigrationException {
        return brokers(get("/api/overview"), SourceClusterApi::isKnown);
    }

    List<String> brokers(JsonNode overview, Predicate<String> isKnown) throws MigrationException {
        String asked = overview.path("node").asString("");
        Set<String> addresses = new LinkedHashSet<>();
        for (String protocol : isHttps() ? List.of("amqp/ssl") : List.of("amqp", "amqp/ssl")) {
            for (boolean isAsked : new boolean[] {true, false}) {
                for (JsonNode each : overview.path("listeners")) {
                    String node = each.path("node").asString("");
                    String at = isAsked ? host : node.substring(node.indexOf('@') + 1);
                    String address = address(protocol.equals("amqp") ? "amqp" : "amqps", at, each.path("port"));
                    if (each.path("protocol").asString("").equals(protocol)
                            && node.equals(asked) == isAsked
                            && isUsable(address)
                            && isKnown.test(at)) {
                        addresses.add(address);
                    }
                }
            }
            if (!addresses.isEmpty()) {
                return List.copyOf(addresses);
            }
        }
        if (isHttps()) {
            throw new MigrationException(base + " reports no AMQP listener with TLS (its statistics may be disabled)."
                    + " Give the URIs with --amqp amqps://user:password@host?verify=verify_peer, or with amqp:// to send"
                    + " the password and the messages unencrypted");
        }
        throw new MigrationException(base + " reports no AMQP listener (its statistics may be disabled)."
                + " Give the URIs with --amqp amqp://user:password@host");
    }

    private boolean isHttps() {
        return base.startsWith("https");
    }

    private String address(String scheme, String at, JsonNode port) {
        return scheme + "://" + PercentEncoding.encode(user) + ":" + PercentEncoding.encode(password) + "@" + at + ":"
                + port.asInt(-1) + (amqpQuery.isEmpty() ? "" : "?" + amqpQuery);
    }

    private static boolean isUsable(String address) {
        try {
            return BrokerAddress.parse(address).vhost() == null;
        } catch (BrokerAddress.InvalidAddressException e) {
            return false;
        }
    }

    private static boolean isKnown(String host) {
        try {
            InetAddress.getByName(host);
            return true;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** A path of the API from its segments, which are encoded. */
    public static String path(String... segments) {
        StringBuilder path = new StringBuilder("/api");
        for (String each : segments) {
            path.append('/').append(PercentEncoding.encode(each));
        }
        return path.toString();
    }
}
