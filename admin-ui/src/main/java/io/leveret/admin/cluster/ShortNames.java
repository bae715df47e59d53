package io.leveret.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Abbreviates node names for narrow columns, using the same rule for all and keeping them unique. Deterministic. */
final class ShortNames {
    private ShortNames() {}

    /** Maps full names to short names. Returns an empty map if no abbreviation is unique. */
    static Map<String, String> of(List<String> nodes) {
        return Stream.<UnaryOperator<String>>of(ShortNames::withoutHost, ShortNames::withoutDomain)
                .filter(shortener -> nodes.stream().map(shortener).distinct().count() == nodes.size())
                .findFirst()
                .map(shortener -> nodes.stream().collect(Collectors.toUnmodifiableMap(node -> node, shortener)))
                .orElse(Map.of());
    }

    private static String withoutHost(String node) {
        int at = node.indexOf('@');
        return at > 0 ? node.substring(0, at) : node;
    }

    /** Strips the domain from the host, unless the host is an IP address. */
    private static String withoutDomain(String node) {
        int dot = node.indexOf('.', node.indexOf('@'));
        return dot < 0 || node.matches(".*@[0-9.]+") ? node : node.substring(0, dot);
    }
}
