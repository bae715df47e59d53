package io.leveret.node.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindResult;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import com.unboundid.ldap.sdk.ResultCode;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/**
 * A directory, an HTTP service and a signer of tokens that all know the user "u", as a policymaker. A right is written
 * {@code PERMISSION:NAME}, or {@code topic-PERMISSION:KEY} for all topic exchanges. The service also knows
 * {@code queue-PERMISSION:NAME}.
 */
public final class ExternalUsers implements AutoCloseable {
    static final String USER = "u";
    private static final String BASE = "dc=example";
    private static final String USER_DN = "cn=u," + BASE;
    private static final String SIGNING_KEY = "a key that is long enough for HS256";

    private final InMemoryDirectoryServer directory;
    private final HttpServer service;
    private volatile Set<String> granted = Set.of();
    final AtomicInteger refusedBinds = new AtomicInteger();
    volatile boolean isServiceBroken;
    volatile String servicePassword = "http";

    public ExternalUsers() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(BASE);
        config.setSchema(null);
        config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
            @Override
            public void processSimpleBindResult(InMemoryInterceptedSimpleBindResult bind) {
                if (bind.getResult().getResultCode().equals(ResultCode.INVALID_CREDENTIALS)) {
                    refusedBinds.incrementAndGet();
                }
            }
        });
        config.setListenerConfigs(InMemoryListenerConfig.createLDAPConfig("ldap", loopback, 0, null));
        directory = new InMemoryDirectoryServer(config);
        directory.add("dn: " + BASE, "objectClass: domain");
        directory.add("dn: " + USER_DN, "objectClass: person", "userPassword: ldap");
        directory.add("dn: ou=g," + BASE, "objectClass: organizationalUnit");
        directory.startListening();
        service = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
        service.createContext("/", this::answer);
        service.start();
    }

    public Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "LEVERET_AUTH_BACKENDS",
                "oauth2,ldap,http,internal",
                "LEVERET_AUTH_EXPIRY_GRACE_SECONDS",
                "1",
                "LEVERET_OAUTH2_RESOURCE_SERVER_ID",
                "mq",
                "LEVERET_OAUTH2_SIGNING_KEYS",
                "[{k, {map, [{kty, 'MAC'}, {alg, 'HS256'}, {value, \"" + SIGNING_KEY + "\"}]}}]",
                "LEVERET_LDAP_SERVERS",
                "127.0.0.1",
                "LEVERET_LDAP_PORT",
                String.valueOf(directory.getListenPort()),
                "LEVERET_LDAP_USER_DN_PATTERN",
                "cn=${username}," + BASE,
                "LEVERET_LDAP_TAG_QUERIES",
                "[{policymaker, {constant, true}}, {impersonator, {equals, \"${vhost}\", \"tagged\"}}]",
                "LEVERET_LDAP_RESOURCE_ACCESS_QUERY",
                "{in_group, \"cn=${permission}:${name},ou=g," + BASE + "\"}",
                "LEVERET_LDAP_TOPIC_ACCESS_QUERY",
                "{in_group, \"cn=topic-${permission}:${routing_key},ou=g," + BASE + "\"}"));
        for (String each : List.of("USER", "VHOST", "RESOURCE", "TOPIC")) {
            settings.put(
                    "LEVERET_AUTH_HTTP_" + each + "_URL",
                    "http://127.0.0.1:" + service.getAddress().getPort() + "/" + each);
        }
        return settings;
    }

    /** Replaces the rights. @return the password or token with which the user logs in through that backend */
    public String grant(String backend, Set<String> rights) throws Exception {
        granted = Set.copyOf(rights);
        directory.deleteSubtree("ou=g," + BASE);
        directory.add("dn: ou=g," + BASE, "objectClass: organizationalUnit");
        for (String each : rights) {
            directory.add("dn: cn=" + each + ",ou=g," + BASE, "objectClass: groupOfNames", "member: " + USER_DN);
        }
        return backend.equals("oauth2") ? token(USER, Instant.now().plusSeconds(3_600)) : backend;
    }

    void setDirectoryPassword(String password) throws LDAPException {
        directory.modify(USER_DN, new Modification(ModificationType.REPLACE, "userPassword", password));
    }

    /** With the rights that were granted last. */
    public String token(String user, Instant expiry) throws Exception {
        List<String> scopes = new ArrayList<>(List.of("mq.tag:policymaker", "mq.read:%2F/nothing"));
        for (String each : granted) {
            String[] right = each.split(":");
            if (!right[0].startsWith("topic-")) {
                String scope = "mq." + right[0] + ":%2F/" + right[1];
                scopes.add(scope);
                granted.stream()
                        .filter(topic -> topic.startsWith("topic-" + right[0]))
                        .forEach(topic -> scopes.add(scope + "/" + topic.split(":")[1]));
            }
        }
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("k").build(),
                new JWTClaimsSet.Builder()
                        .subject(user)
                        .audience("mq")
                        .expirationTime(Date.from(expiry))
                        .claim("scope", scopes)
                        .build());
        token.sign(new MACSigner(SIGNING_KEY));
        return token.serialize();
    }

    private void answer(HttpExchange request) throws IOException {
        Map<String, String> asked = new HashMap<>();
        for (String each : String.valueOf(request.getRequestURI().getRawQuery()).split("&")) {
            String[] pair = (each + "=").split("=", -1);
            asked.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
        }
        String path = request.getRequestURI().getPath();
        String right = asked.get("permission") + ":" + asked.get("name");
        boolean isAllowed = switch (path) {
            case "/USER" -> USER.equals(asked.get("username")) && servicePassword.equals(asked.get("password"));
            case "/VHOST" -> "/".equals(asked.get("vhost"));
            case "/RESOURCE" -> granted.contains(right) || granted.contains(asked.get("resource") + "-" + right);
            default -> granted.contains("topic-" + asked.get("permission") + ":" + asked.get("routing_key"));
        };
        byte[] body = (!isAllowed ? "deny" : path.equals("/USER") ? "allow policymaker" : "allow").getBytes(UTF_8);
        try (request) {
            // Nagle's algorithm would hold a body back on a connection that stays open.
            request.getResponseHeaders().set("Connection", "close");
            request.sendResponseHeaders(isServiceBroken ? 503 : 200, body.length);
            request.getResponseBody().write(body);
        }
    }

    static ControlFixture.Reply authenticate(ControlFixture node, String query, String secret) {
        return node.ask(
                "POST",
                "/authenticate" + query,
                "{\"username\":\"u\",\"password\":\"" + secret + "\",\"peer_host\":\"127.0.0.1\"}");
    }

    /** What an admin sends as the user, after this login. */
    static String caller(ControlFixture node, String secret) {
        ControlFixture.Reply reply = authenticate(node, "?with=password", secret);
        ControlFixture.expect(200, reply);
        JsonNode user = Json.parse(reply.body().getBytes(UTF_8));
        return user.path("external").path("ticket").asString(USER);
    }

    @Override
    public void close() {
        service.stop(0);
        directory.close();
    }
}
