package io.leveret.admin;

import io.leveret.admin.web.PathPrefix;
import io.leveret.admin.web.TrustedProxies;
import io.leveret.model.MemberAddress;
import io.leveret.model.Values;
import io.leveret.model.server.PemKey;
import io.leveret.model.settings.InvalidSettingsException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Derives Spring properties from the {@code LEVERET_*} environment variables. */
final class AdminProperties {
    private static final String NODES = "LEVERET_NODES";
    private static final String PORT = "LEVERET_ADMIN_PORT";
    private static final String TLS_VERIFY_PEER = "LEVERET_ADMIN_TLS_VERIFY_PEER";
    private static final String TLS_VERSIONS = "LEVERET_ADMIN_TLS_VERSIONS";
    private static final String PATH_PREFIX = "LEVERET_ADMIN_PATH_PREFIX";
    private static final String PROXIES = "LEVERET_ADMIN_TRUSTED_PROXIES";
    private static final String BUNDLE_PREFIX = "spring.ssl.bundle.pem.admin.";

    private AdminProperties() {}

    /** Copies the variables under their own names too, because {@code application.yaml} refers to them. */
    static Map<String, Object> of(Map<String, String> environment) {
        Map<String, Object> properties = new HashMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith("LEVERET_")) {
                properties.put(name, value);
            }
        });
        String members = environment.getOrDefault("LEVERET_INITIAL_MEMBERS", "");
        if (!members.isBlank() && !environment.containsKey(NODES)) {
            useMembers(
                    MemberAddress.parseAll(members),
                    environment.getOrDefault("LEVERET_NODE_NAME", "").strip(),
                    properties);
        }
        String clusterInterface = environment.getOrDefault("LEVERET_CLUSTER_INTERFACE", "");
        if (!clusterInterface.isBlank()) {
            properties.putIfAbsent(
                    NODES,
                    (clusterInterface.matches("[^\\[]*:.*") ? "[" + clusterInterface + "]" : clusterInterface) + ":"
                            + MemberAddress.CONTROL_PORT);
        }
        String address = environment.getOrDefault("LEVERET_ADMIN_BIND", "");
        if (!address.isBlank()) {
            properties.put("server.address", address);
        }
        String prefix = environment.getOrDefault(PATH_PREFIX, "").strip().replaceAll("^/|/$", "");
        if (!prefix.isEmpty()) {
            if (!PathPrefix.VALID_PREFIX.matcher("/" + prefix).matches()) {
                throw new InvalidSettingsException(List.of(PATH_PREFIX + " (management.path_prefix): '" + prefix
                        + "' is not a path such as /mq, with up to 8 parts of letters, digits and ._~-"));
            }
            properties.put("server.servlet.context-path", "/" + prefix);
        }
        checkPort(environment.getOrDefault(PORT, ""));
        checkProxies(environment.getOrDefault(PROXIES, ""));
        // Validate early, so that an invalid value stops the admin with a clear message before Spring starts.
        LoginConfiguration.read(variables(environment));
        String certificate = environment.getOrDefault("LEVERET_ADMIN_TLS_CERTIFICATE", "");
        if (!certificate.isBlank()) {
            properties.put("server.ssl.bundle", "admin");
            properties.put(BUNDLE_PREFIX + "reload-on-update", true);
            properties.put(BUNDLE_PREFIX + "keystore.certificate", certificate);
            properties.put(
                    BUNDLE_PREFIX + "keystore.private-key",
                    privateKey(environment).location());
            String versions = environment.getOrDefault(TLS_VERSIONS, "").strip();
            if (!versions.isEmpty()) {
                properties.put(BUNDLE_PREFIX + "options.enabled-protocols", parseTlsVersions(versions));
            }
            configureClientAuth(environment, properties);
        }
        return properties;
    }

    /** An admin that shares a node's settings tries that node first, and serves health checks only for it. */
    private static void useMembers(List<MemberAddress> members, String localNode, Map<String, Object> properties) {
        Predicate<MemberAddress> isLocal = address -> address.name().value().equals(localNode);
        properties.put(
                NODES,
                members.stream()
                        .sorted(Comparator.comparing(address -> !isLocal.test(address)))
                        .map(MemberAddress::control)
                        .collect(Collectors.joining(",")));
        if (members.stream().anyMatch(isLocal)) {
            properties.put("leveret.own-node", localNode);
        }
    }

    /** Returns the HTTPS private key, which is also registered as a Spring protocol resolver. */
    static PemKey privateKey(Map<String, String> environment) {
        return new PemKey(
                environment.getOrDefault("LEVERET_ADMIN_TLS_KEY", ""), environment.get("LEVERET_ADMIN_TLS_PASSWORD"));
    }

    /** Validates the port. 0 is allowed, and makes Spring pick a free port. */
    private static void checkPort(String port) {
        try {
            if (!port.isBlank() && !port.strip().equals("0")) {
                Values.port(port);
            }
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingsException(List.of(PORT + ": " + e.getMessage()));
        }
    }

    private static void checkProxies(String list) {
        try {
            new TrustedProxies(list);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingsException(List.of(PROXIES + ": " + e.getMessage()));
        }
    }

    private static String parseTlsVersions(String list) {
        if (!list.matches("(?i)tlsv1\\.[23](, *tlsv1\\.[23])*")) {
            throw new InvalidSettingsException(
                    List.of(TLS_VERSIONS + ": " + Values.invalid("TLS versions", list, "TLSv1.3, TLSv1.2 or both")));
        }
        return list.replaceAll("(?i) *tlsv", "TLSv");
    }

    /** As in RabbitMQ, client certificates can be required only if peer verification is enabled. */
    private static void configureClientAuth(Map<String, String> environment, Map<String, Object> properties) {
        if (!flag(environment, TLS_VERIFY_PEER)) {
            return;
        }
        String authorities = environment.getOrDefault("LEVERET_ADMIN_TLS_CA", "");
        if (authorities.isBlank()) {
            throw new InvalidSettingsException(
                    List.of(TLS_VERIFY_PEER + "=true needs LEVERET_ADMIN_TLS_CA (management.ssl.cacertfile)"));
        }
        properties.put(BUNDLE_PREFIX + "truststore.certificate", authorities);
        properties.put(
                "server.ssl.client-auth",
                flag(environment, "LEVERET_ADMIN_TLS_FAIL_IF_NO_PEER_CERT") ? "need" : "want");
    }

    private static boolean flag(Map<String, String> environment, String name) {
        return LoginConfiguration.flag(variables(environment), name);
    }

    private static UnaryOperator<String> variables(Map<String, String> environment) {
        return name -> environment.getOrDefault(name, "").strip();
    }
}
