package io.leveret.node.bridge.migration;

import io.leveret.model.PercentEncoding;
import io.leveret.node.runtime.Interruption;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP API of the cluster that is left. Its calls block. Any thread. */
public final class SourceClusterApi {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(20);
    /** The definitions of 100,000 queues take about 20 MB. */
    private static final int ANSWER_BYTES_MAX = 64 << 20;

    private static final int UNAUTHORIZED = 401;
    private static final int OK_MAX = 299;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String base;
    private final String host;
    private final String user;
    private final String password;
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT)
            .build();

    /** @param address such as {@code http://user:password@host:15672} */
    public SourceClusterApi(String address) throws MigrationException {
        URI uri = parsed(address);
        String userInfo = uri.getRawUserInfo();
        if (uri.getHost() == null || userInfo == null || !userInfo.contains(":") || !isHttp(uri.getScheme())) {
            throw new MigrationException(
                    "the address of the other cluster must be that of its HTTP API, with an administrator:"
                            + " http://user:password@host:15672");
        }
        int colon = userInfo.indexOf(':');
        host = uri.getHost();
        user = URLDecoder.decode(userInfo.substring(0, colon).replace("+", "%2B"), StandardCharsets.UTF_8);
        password = URLDecoder.decode(userInfo.substring(colon + 1).replace("+", "%2B"), StandardCharsets.UTF_8);
        String path = uri.getRawPath() == null ? "" : uri.getRawPath().replaceFirst("/+$", "");
        base = uri.getScheme() + "://" + host + (uri.getPort() < 0 ? "" : ":" + uri.getPort()) + path;
    }

    private static boolean isHttp(@Nullable String scheme) {
        return "http".equals(scheme) || "https".equals(scheme);
    }

    /** The exception of an invalid URI has its text, so it is not passed on. */
    private static URI parsed(String address) throws MigrationException {
        try {
            return URI.create(address);
        } catch (IllegalArgumentException e) {
            throw new MigrationException("the address of the other cluster is not a URI. Write special characters of a"
                    + " password as %40 for @, %2F for /, and so on");
        }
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
        byte[] sent = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        String credentials =
                Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(ANSWER)
                .header("Authorization", "Basic " + credentials)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofByteArray(sent))
                .build();
        try {
            HttpResponse<InputStream> response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            byte[] answer;
            try (InputStream in = response.body()) {
                answer = in.readNBytes(ANSWER_BYTES_MAX + 1);
            }
            check(path, response.statusCode(), answer);
            return answer.length == 0 ? JSON.createObjectNode() : JSON.readTree(answer);
        } catch (IOException e) {
            throw new MigrationException(base + " does not answer: " + e);
        } catch (JacksonException e) {
            throw new MigrationException(base + path + " does not answer with JSON. Is it the HTTP API of RabbitMQ?");
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new MigrationException("this node is stopping");
        }
    }

    private void check(String path, int status, byte[] answer) throws MigrationException {
        if (status == UNAUTHORIZED) {
            throw new MigrationException(base + " refuses user '" + user
                    + "': the password is wrong, or the user has no tag 'administrator'");
        } else if (status > OK_MAX) {
            throw new MigrationException(
                    base + path + " answers " + status + " " + new String(answer, StandardCharsets.UTF_8));
        } else if (answer.length > ANSWER_BYTES_MAX) {
            throw new MigrationException(base + path + " answers with more than " + (ANSWER_BYTES_MAX >> 20) + " MiB");
        }
    }

    /**
     * The AMQP addresses of its nodes, without a vhost. The first is the machine that answers the HTTP API. Nodes whose
     * host names are unknown here are left out.
     */
    public List<String> brokers() throws MigrationException {
        JsonNode overview = get("/api/overview");
        String asked = overview.path("node").asString("");
        Set<String> addresses = new LinkedHashSet<>();
        for (String protocol : List.of("amqp", "amqp/ssl")) {
            for (boolean isAsked : new boolean[] {true, false}) {
                for (JsonNode each : overview.path("listeners")) {
                    String node = each.path("node").asString("");
                    String at = isAsked ? host : node.substring(node.indexOf('@') + 1);
                    if (each.path("protocol").asString("").equals(protocol)
                            && node.equals(asked) == isAsked
                            && isKnown(at)) {
                        addresses.add(address(protocol.equals("amqp") ? "amqp" : "amqps", at, each.path("port")));
                    }
                }
            }
            if (!addresses.isEmpty()) {
                return List.copyOf(addresses);
            }
        }
        throw new MigrationException(base + " lists no AMQP port. Name the AMQP addresses yourself");
    }

    private String address(String scheme, String at, JsonNode port) {
        return scheme + "://" + PercentEncoding.encode(user) + ":" + PercentEncoding.encode(password) + "@" + at + ":"
                + port.asInt();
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
