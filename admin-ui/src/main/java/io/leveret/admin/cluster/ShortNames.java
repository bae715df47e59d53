package io.leveret.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Cuts the names of a cluster's nodes for narrow columns: all at the same place, and so that no two are equal. Pure. */
final class ShortNames {
    private ShortNames() {}

    /** The short names, by the whole ones. Empty if the names cannot be cut. */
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

    /** An IP address has no domain. */
    private static String withoutDomain(String node) {
        int dot = node.indexOf('.', node.indexOf('@'));
        return dot < 0 || node.matches(".*@[0-9.]+") ? node : node.substring(0, dot);
    }
}
