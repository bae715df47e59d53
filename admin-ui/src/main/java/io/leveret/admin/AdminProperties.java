package io.leveret.admin;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The properties of Spring that follow from the variables of Leveret. */
final class AdminProperties {
    private static final String NODES = "LEVERET_NODES";
    private static final String BUNDLE = "spring.ssl.bundle.pem.admin.";
    private static final int CONTROL = 15_681;
    private static final int CONTROL_PART = 4;
    /** A colon that is not part of an IPv6 address in brackets. */
    private static final Pattern COLON = Pattern.compile(":(?![^\\[]*\\])");

    private AdminProperties() {}

    /** @param environment {@code application.yaml} reads these by their names */
    static Map<String, Object> of(Map<String, String> environment) {
        Map<String, Object> properties = new HashMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith("LEVERET_")) {
                properties.put(name, value);
            }
        });
        String members = environment.getOrDefault("LEVERET_INITIAL_MEMBERS", "");
        if (!members.isBlank() && !environment.containsKey(NODES)) {
            properties.put(
                    NODES,
                    Stream.of(members.split(",")).map(AdminProperties::control).collect(Collectors.joining(",")));
        }
        String own = environment.getOrDefault("LEVERET_CLUSTER_INTERFACE", "");
        if (!own.isBlank()) {
            properties.putIfAbsent(NODES, (own.matches("[^\\[]*:.*") ? "[" + own + "]" : own) + ":" + CONTROL);
        }
        String address = environment.getOrDefault("LEVERET_ADMIN_BIND", "");
        if (!address.isBlank()) {
            properties.put("server.address", address);
        }
        String certificate = environment.getOrDefault("LEVERET_ADMIN_TLS_CERTIFICATE", "");
        if (!certificate.isBlank()) {
            properties.put("server.ssl.bundle", "admin");
            properties.put(BUNDLE + "reload-on-update", true);
            properties.put(BUNDLE + "keystore.certificate", certificate);
            properties.put(BUNDLE + "keystore.private-key", environment.getOrDefault("LEVERET_ADMIN_TLS_KEY", ""));
            String password = environment.getOrDefault("LEVERET_ADMIN_TLS_PASSWORD", "");
            if (!password.isEmpty()) {
                properties.put(BUNDLE + "keystore.private-key-password", password);
            }
        }
        return properties;
    }

    /** The control address of a member: {@code name=host}, or {@code name=host} with its four ports. */
    private static String control(String member) {
        String[] parts = COLON.split(member.substring(member.indexOf('=') + 1).strip());
        return parts[0] + ":" + (parts.length > CONTROL_PART ? parts[CONTROL_PART] : CONTROL);
    }
}
