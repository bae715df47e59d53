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

/** A client for the HTTP API of a migration's source cluster. Blocking. Thread-safe. */
public final class SourceClusterApi {
    private static final String ADDRESS_HINT = "the address of the other cluster must be that of its HTTP API, with an"
            + " administrator: http://user:password@host:15672";

    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int READ_TIMEOUT_MILLIS = 20_000;

    /** Maximum response size. The definitions of 100,000 queues take about 20 MB. */
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private static final int UNAUTHORIZED = 401;
    private static final int MIN_ERROR_STATUS = 400;
    private static final int MAX_SUCCESS_STATUS = 299;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String baseUrl;
    private final String host;
    private final String user;
    private final String password;
    private final String amqpQuery;
    private final ClientTls tls;

    /** @param address a URL such as {@code http://user:password@host:15672}, optionally with TLS query parameters */
    public SourceClusterApi(String address) throws MigrationException {
        HostUri uri = parseAddress(address);
        if (uri.user() == null
                || uri.password() == null
                || !List.of("http", "https").contains(uri.scheme())) {
            throw new MigrationException(ADDRESS_HINT);
        }
        host = uri.host();
        user = uri.user();
        password = uri.password();

        baseUrl = uri.scheme() + "://" + host + (uri.port() < 0 ? "" : ":" + uri.port())
                + uri.rawPath().replaceFirst("/+$", "");
        try {
            tls = ClientTls.of(uri.options(), true);
        } catch (IllegalArgumentException e) {
            throw new MigrationException("the address of the other cluster " + e.getMessage());
        }
        // AMQP URIs skip certificate verification by default, so enable it if the API address uses HTTPS.
        boolean needsVerify = uri.scheme().equals("https") && !uri.options().containsKey("verify");
        amqpQuery = needsVerify ? (uri.rawQuery() + "&verify=verify_peer").replaceFirst("^&", "") : uri.rawQuery();
    }

    /** Parses the address. The cause of a failure is not chained, because it contains the URI with its password. */
    private static HostUri parseAddress(String address) throws MigrationException {
        try {
            return HostUri.parse(address);
        } catch (URISyntaxException e) {
            throw new MigrationException(
                    ADDRESS_HINT + ". Write special characters of a password as %40 for @, %2F for /, and so on");
        }
    }

    public String host() {
        return host;
    }

    /** Returns the address without user and password. */
    public String baseUrl() {
        return baseUrl;
    }

    /** @param path an API path, such as {@code /api/overview} */
    public JsonNode get(String path) throws MigrationException {
        return send("GET", path, null);
    }

    /** @param body the value to send as JSON, or null for no body */
    public JsonNode send(String method, String path, @Nullable Object body) throws MigrationException {
        try {
            HttpURLConnection request = open(method, path);
            try {
                if (!method.equals("GET")) {
                    request.setDoOutput(true);
                    request.getOutputStream().write(body == null ? new byte[0] : JSON.writeValueAsBytes(body));
                }
                int status = request.getResponseCode();
                InputStream in = status >= MIN_ERROR_STATUS ? request.getErrorStream() : request.getInputStream();
                byte[] response = in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES + 1);
                checkResponse(path, status, response);
                return response.length == 0 ? JSON.createObjectNode() : JSON.readTree(response);
            } finally {
                request.disconnect();
            }
        } catch (IOException e) {
            throw new MigrationException("request to " + baseUrl + " failed: " + Causes.describe(e));
        } catch (JacksonException e) {
            throw new MigrationException(
                    baseUrl + path + " did not return JSON. Check that this is the address of RabbitMQ's HTTP API");
        }
    }

    /** Uses {@code HttpURLConnection}, because the JDK's newer client rejects host names with underscores. */
    private HttpURLConnection open(String method, String path) throws IOException {
        String token = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        HttpURLConnection request =
                (HttpURLConnection) URI.create(baseUrl + path).toURL().openConnection();
        if (request instanceof HttpsURLConnection https) {
            tls.applyTo(https);
        }
        request.setRequestMethod(method);
        request.setInstanceFollowRedirects(false);
        request.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        request.setReadTimeout(READ_TIMEOUT_MILLIS);
        request.setRequestProperty("Authorization", "Basic " + token);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty("Content-Type", "application/json");
        return request;
    }

    private void checkResponse(String path, int status, byte[] body) throws MigrationException {
        if (status == UNAUTHORIZED) {
            throw new MigrationException("HTTP 401 from " + baseUrl + " for user '" + user
                    + "': the password is wrong, or the user lacks the tag 'administrator'");
        } else if (status > MAX_SUCCESS_STATUS) {
            throw new MigrationException(
                    "HTTP " + status + " from " + baseUrl + path + ": " + new String(body, StandardCharsets.UTF_8));
        } else if (body.length > MAX_RESPONSE_BYTES) {
            throw new MigrationException("the response from " + baseUrl + path + " exceeds the limit of "
                    + (MAX_RESPONSE_BYTES >> 20) + " MiB");
        }
    }

    /**
     * Returns the AMQP addresses of the cluster's nodes, without a vhost, starting with the host that serves the HTTP
     * API. Nodes whose host names cannot be resolved or are invalid in a URI are omitted. The addresses inherit the
     * query parameters. If the API uses HTTPS, they use TLS with the same verification.
     */
    public List<String> amqpAddresses() throws MigrationException {
        return amqpAddresses(get("/api/overview"), SourceClusterApi::isResolvable);
    }

    List<String> amqpAddresses(JsonNode overview, Predicate<String> isResolvable) throws MigrationException {
        String apiNode = overview.path("node").asString("");
        Set<String> addresses = new LinkedHashSet<>();
        for (String protocol : isHttps() ? List.of("amqp/ssl") : List.of("amqp", "amqp/ssl")) {
            for (boolean isApiNode : new boolean[] {true, false}) {
                for (JsonNode listener : overview.path("listeners")) {
                    String node = listener.path("node").asString("");
                    String nodeHost = isApiNode ? host : node.substring(node.indexOf('@') + 1);
                    String address =
                            buildAddress(protocol.equals("amqp") ? "amqp" : "amqps", nodeHost, listener.path("port"));
                    if (listener.path("protocol").asString("").equals(protocol)
                            && node.equals(apiNode) == isApiNode
                            && isUsable(address)
                            && isResolvable.test(nodeHost)) {
                        addresses.add(address);
                    }
                }
            }
            if (!addresses.isEmpty()) {
                return List.copyOf(addresses);
            }
        }
        if (isHttps()) {
            throw new MigrationException(
                    baseUrl + " reports no AMQP listener with TLS (its statistics may be disabled)."
                            + " Give the URIs with --amqp amqps://user:password@host?verify=verify_peer, or with amqp:// to send"
                            + " the password and the messages unencrypted");
        }
        throw new MigrationException(baseUrl + " reports no AMQP listener (its statistics may be disabled)."
                + " Give the URIs with --amqp amqp://user:password@host");
    }

    private boolean isHttps() {
        return baseUrl.startsWith("https");
    }

    private String buildAddress(String scheme, String nodeHost, JsonNode port) {
        return scheme + "://" + PercentEncoding.encode(user) + ":" + PercentEncoding.encode(password) + "@" + nodeHost
                + ":" + port.asInt(-1) + (amqpQuery.isEmpty() ? "" : "?" + amqpQuery);
    }

    private static boolean isUsable(String address) {
        try {
            return BrokerAddress.parse(address).vhost() == null;
        } catch (BrokerAddress.InvalidAddressException e) {
            return false;
        }
    }

    private static boolean isResolvable(String host) {
        try {
            InetAddress.getByName(host);
            return true;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Builds an API path from the given segments, and percent-encodes them. */
    public static String path(String... segments) {
        StringBuilder path = new StringBuilder("/api");
        for (String segment : segments) {
            path.append('/').append(PercentEncoding.encode(segment));
        }
        return path.toString();
    }
}
