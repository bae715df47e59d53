package io.leveret.ctl.client;

import io.leveret.model.MemberAddress;
import io.leveret.model.Values;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a node's control API. It comes from the first of
 * these that is known:
 *
 * <ol>
 *   <li>{@code LEVERET_CONTROL}, as host:port
 *   <li>the node's entry in {@code LEVERET_INITIAL_MEMBERS}, which is set in the container of a node
 *   <li>beside a node ({@code LEVERET_NODE_NAME}): the usual port, at its cluster interface or at the host of another node
 *   <li>the rule of {@code bin/leveret} that node {@code <letters>N@host} listens on port 15680+N of its host
 * </ol>
 *
 * @param node the full name
 */
public record NodeAddress(String node, String host, int port) {
    private static final int PORT_BASE = 15680;
    private static final int PORT_USUAL = MemberAddress.CONTROL_PORT;
    private static final String LOOPBACK = "127.0.0.1";

    private static final Pattern HOST_AND_PORT = Pattern.compile("([^/\\s]+):([0-9]+)");

    /** @param given the name of the node, with or without {@code @host} */
    public static NodeAddress of(String given, Map<String, String> environment) {
        String own = environment.getOrDefault("LEVERET_NODE_NAME", "");
        String name = own.startsWith(given + "@") ? own : given;
        String control = environment.get("LEVERET_CONTROL");
        String node = name.contains("@") ? name : name + "@localhost";
        if (control != null && !control.isBlank()) {
            Matcher address = HOST_AND_PORT.matcher(control.strip());
            if (!address.matches()) {
                throw new CtlException(
                        CtlException.USAGE,
                        "Error: LEVERET_CONTROL: " + Values.invalid("address", control, "host:port"));
            }
            return new NodeAddress(node, address.group(1), port(address.group(2)));
        }
        for (MemberAddress member : members(environment)) {
            String known = member.name().value();
            if (known.equals(name) || known.startsWith(name + "@")) {
                return new NodeAddress(known, member.host(), member.controlPort());
            }
        }
        if (name.equals(own)) {
            return new NodeAddress(own, environment.getOrDefault("LEVERET_CLUSTER_INTERFACE", LOOPBACK), PORT_USUAL);
        }
        String host = node.substring(node.indexOf('@') + 1);
        if (host.equals("localhost")) {
            return new NodeAddress(node, LOOPBACK, byRule(node));
        }
        return new NodeAddress(node, host, own.isEmpty() ? byRule(node) : PORT_USUAL);
    }

    /** As host:port in a URL. */
    String authority() {
        boolean isBareIpv6 = host.contains(":") && !host.startsWith("[");
        return (isBareIpv6 ? "[" + host + "]" : host) + ":" + port;
    }

    private static List<MemberAddress> members(Map<String, String> environment) {
        try {
            return MemberAddress.parseAll(environment.getOrDefault("LEVERET_INITIAL_MEMBERS", ""));
        } catch (IllegalArgumentException e) {
            throw new CtlException(CtlException.USAGE, "Error: LEVERET_INITIAL_MEMBERS: " + e.getMessage());
        }
    }

    private static int port(String digits) {
        try {
            return Values.port(digits);
        } catch (IllegalArgumentException e) {
            throw new CtlException(CtlException.USAGE, "Error: LEVERET_CONTROL: " + e.getMessage());
        }
    }

    private static int byRule(String node) {
        String digits = node.substring(0, node.indexOf('@')).replaceAll(".*?([0-9]{1,4})$", "$1");
        return digits.matches("[0-9]+") ? PORT_BASE + Integer.parseInt(digits) : PORT_USUAL;
    }
}
