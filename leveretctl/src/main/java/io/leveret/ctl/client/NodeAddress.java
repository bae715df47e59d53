package io.leveret.ctl.client;

import io.leveret.model.MemberAddress;
import io.leveret.model.Values;
import io.leveret.model.settings.PortRegistry;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's full name and the address of its control API, which is resolved from the first of these that applies:
 *
 * <ol>
 * <li>{@code LEVERET_CONTROL}, as host:port
 * <li>the node's entry in {@code LEVERET_INITIAL_MEMBERS}, which is set in a node's container
 * <li>the node's entry in this host's {@link PortRegistry}
 * <li>if {@code LEVERET_NODE_NAME} is set: the default port, on the local cluster interface or the other node's host
 * <li>the convention of {@code bin/leveret} that node {@code <letters>N@host} listens on port 15680+N of its host
 * </ol>
 */
public record NodeAddress(String node, String host, int port) {
    private static final int PORT_BASE = 15680;
    private static final int DEFAULT_PORT = MemberAddress.CONTROL_PORT;
    private static final String LOOPBACK = "127.0.0.1";

    private static final Pattern HOST_AND_PORT = Pattern.compile("([^/\\s]+):([0-9]+)");

    /** Resolves the address of a node, whose name may be given with or without {@code @host}. */
    public static NodeAddress of(String nodeName, Map<String, String> env) {
        String localNode = env.getOrDefault("LEVERET_NODE_NAME", "");
        String name = localNode.startsWith(nodeName + "@") ? localNode : nodeName;
        String control = env.get("LEVERET_CONTROL");
        String node = name.contains("@") ? name : name + "@localhost";
        if (control != null && !control.isBlank()) {
            Matcher address = HOST_AND_PORT.matcher(control.strip());
            if (!address.matches()) {
                throw new CtlException(
                        CtlException.USAGE,
                        "Error: LEVERET_CONTROL: " + Values.invalid("address", control, "host:port"));
            }
            return new NodeAddress(node, address.group(1), parsePort(address.group(2)));
        }
        for (MemberAddress member : members(env)) {
            String memberName = member.name().value();
            if (memberName.equals(name) || memberName.startsWith(name + "@")) {
                return new NodeAddress(memberName, member.host(), member.controlPort());
            }
        }
        String sibling = name.contains("@") ? name : name + "@" + localNode.substring(localNode.indexOf('@') + 1);
        Integer offset = PortRegistry.findOffset(env, sibling);
        if (offset != null && !sibling.equals(localNode)) {
            return new NodeAddress(sibling, sibling.substring(sibling.indexOf('@') + 1), DEFAULT_PORT + offset);
        }
        if (name.equals(localNode)) {
            return new NodeAddress(localNode, env.getOrDefault("LEVERET_CLUSTER_INTERFACE", LOOPBACK), DEFAULT_PORT);
        }
        String host = node.substring(node.indexOf('@') + 1);
        if (host.equals("localhost")) {
            return new NodeAddress(node, LOOPBACK, conventionalPort(node));
        }
        return new NodeAddress(node, host, localNode.isEmpty() ? conventionalPort(node) : DEFAULT_PORT);
    }

    /** Whether no setting gives this node's port, so that another node of its host may have it. */
    public boolean isPortAssumed(Map<String, String> env) {
        return env.getOrDefault("LEVERET_CONTROL", "").isBlank()
                && !host.equals(LOOPBACK)
                && !node.equals(env.get("LEVERET_NODE_NAME"))
                && members(env).stream()
                        .noneMatch(member -> member.name().value().equals(node));
    }

    /** Returns host:port for use in a URL. */
    String authority() {
        boolean isBareIpv6 = host.contains(":") && !host.startsWith("[");
        return (isBareIpv6 ? "[" + host + "]" : host) + ":" + port;
    }

    private static List<MemberAddress> members(Map<String, String> env) {
        try {
            return MemberAddress.parseAll(env.getOrDefault("LEVERET_INITIAL_MEMBERS", ""));
        } catch (IllegalArgumentException e) {
            throw new CtlException(CtlException.USAGE, "Error: LEVERET_INITIAL_MEMBERS: " + e.getMessage());
        }
    }

    private static int parsePort(String digits) {
        try {
            return Values.port(digits);
        } catch (IllegalArgumentException e) {
            throw new CtlException(CtlException.USAGE, "Error: LEVERET_CONTROL: " + e.getMessage());
        }
    }

    private static int conventionalPort(String node) {
        String digits = node.substring(0, node.indexOf('@')).replaceAll(".*?([0-9]{1,4})$", "$1");
        return digits.matches("[0-9]+") ? PORT_BASE + Integer.parseInt(digits) : DEFAULT_PORT;
    }
}
