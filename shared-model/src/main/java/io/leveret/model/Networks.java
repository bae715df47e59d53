package io.leveret.model;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A list of IP addresses and networks, such as trusted proxies. Performs no DNS lookups. */
public final class Networks {
    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final Pattern V4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
    private static final Pattern V6 = Pattern.compile("[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,40}");

    /** Matches every IPv4 and IPv6 address. */
    public static final Networks ALL = new Networks("0.0.0.0/0,::/0");

    private final List<Network> networks;

    private record Network(InetAddress base, int hostBits) {
        boolean contains(InetAddress address) {
            return address.getClass() == base.getClass() && prefix(address).equals(prefix(base));
        }

        private BigInteger prefix(InetAddress address) {
            return new BigInteger(1, address.getAddress()).shiftRight(hostBits);
        }
    }

    /** Parses a list like {@code ::1,10.0.0.0/8}. Throws an {@link IllegalArgumentException} naming any bad entry. */
    public Networks(String list) {
        networks = Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .map(entry -> parseNetwork(entry)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'" + entry + "' is neither an IP address nor a network such as 10.0.0.0/8")))
                .toList();
    }

    private static Optional<Network> parseNetwork(String entry) {
        String[] parts = entry.split("/", 2);
        return address(parts[0])
                .filter(base -> parts.length == 1 || parts[1].matches("[0-9]{1,3}"))
                .map(base -> new Network(
                        base,
                        parts.length == 1 ? 0 : base.getAddress().length * Byte.SIZE - Integer.parseInt(parts[1])))
                .filter(network -> network.hostBits() >= 0);
    }

    /** Parses an IP address literal. Returns empty for any other text. */
    public static Optional<InetAddress> address(String text) {
        boolean isV6 = V6.matcher(text).matches();
        try {
            // The brackets prevent a malformed address from being resolved as a host name.
            return isV6 || V4.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName(isV6 ? "[" + text + "]" : text))
                    : Optional.empty();
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
