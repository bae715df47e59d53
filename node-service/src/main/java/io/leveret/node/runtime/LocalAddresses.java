package io.leveret.node.runtime;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Resolves host names to addresses of this machine. Nothing is persisted, as a container's address can change. */
public final class LocalAddresses {
    /** A container's name may only become resolvable a few seconds after its process has started. */
    private static final long RESOLVE_TIMEOUT_NANOS = Duration.ofSeconds(20).toNanos();

    private static final long RETRY_MILLIS = 500;

    /** Abstracts name resolution and the local network interfaces. */
    interface Network {
        InetAddress[] lookUp(String host) throws UnknownHostException;

        /** Whether a socket can listen on this address. */
        boolean isLocal(InetAddress address);

        void pause() throws InterruptedException;
    }

    private final Network network;
    private final NodeClock clock;

    LocalAddresses(Network network, NodeClock clock) {
        this.network = network;
        this.clock = clock;
    }

    public static LocalAddresses ofThisMachine() {
        return new LocalAddresses(new SystemNetwork(), new SystemClock());
    }

    /**
     * Resolves a name or address (IPv6 may be in brackets) to its address on this machine, preferring IPv4. Retries for
     * up to 20 seconds while the name does not resolve to this machine.
     *
     * @throws UnknownHostException if none of the host's addresses is local, or several are
     */
    public String find(String host) throws UnknownHostException {
        return requireSingle(host, awaitLocalAddresses(host));
    }

    /** Like {@link #find}, but picks the first of several addresses, which is the one that a local client would use. */
    public String findFirst(String host) throws UnknownHostException {
        return awaitLocalAddresses(host).get(0).getHostAddress();
    }

    /**
     * Returns the host's new address, if this machine has lost {@code current}. Ignores loopback and link-local
     * addresses, which some resolvers return while the network is down. Does not retry.
     *
     * @throws UnknownHostException if the address is lost, and the host has no single other one here
     */
    public Optional<String> findReplacement(String host, String current) throws UnknownHostException {
        if (!resolve(current).local().isEmpty()) {
            return Optional.empty();
        }
        List<InetAddress> routable = resolve(host).local().stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .toList();
        if (routable.isEmpty()) {
            throw new UnknownHostException(host + " does not resolve to another address of this machine");
        }
        return Optional.of(requireSingle(host, routable)).filter(address -> !address.equals(current));
    }

    private List<InetAddress> awaitLocalAddresses(String host) throws UnknownHostException {
        long start = clock.nanoTime();
        while (true) {
            Resolution resolution = resolve(host);
            if (!resolution.local().isEmpty()) {
                return resolution.local();
            }
            if (isLiteral(host) || clock.nanoTime() - start >= RESOLVE_TIMEOUT_NANOS || !pause()) {
                throw new UnknownHostException(
                        resolution.all().isEmpty()
                                ? "cannot resolve host " + host
                                : host + resolvedSuffix(host, resolution.all()) + " is not an address of this machine");
            }
        }
    }

    /** @param local the subset of the addresses that belong to this machine */
    private record Resolution(List<InetAddress> all, List<InetAddress> local) {}

    private Resolution resolve(String host) {
        try {
            List<InetAddress> all = List.of(network.lookUp(host));
            return new Resolution(all, all.stream().filter(network::isLocal).toList());
        } catch (UnknownHostException e) {
            return new Resolution(List.of(), List.of());
        }
    }

    private boolean pause() {
        try {
            network.pause();
            return true;
        } catch (InterruptedException e) {
            Interruption.restore();
            return false;
        }
    }

    /**
     * Selects the single matching address. A container in two networks has two addresses under one name, and the other
     * nodes can reach only one of them, so that is an error.
     */
    private static String requireSingle(String host, List<InetAddress> local) throws UnknownHostException {
        List<InetAddress> ipv4 =
                local.stream().filter(Inet4Address.class::isInstance).toList();
        List<InetAddress> candidates = ipv4.isEmpty() ? local : ipv4;
        if (candidates.size() > 1) {
            throw new UnknownHostException(host + " has several addresses here, " + format(candidates)
                    + "; give the one to listen on, or a name that only this one has");
        }
        return candidates.get(0).getHostAddress();
    }

    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    private static String resolvedSuffix(String host, List<InetAddress> all) {
        return isLiteral(host) ? "" : " (" + format(all) + ")";
    }

    private static String format(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(", "));
    }

    private static final class SystemNetwork implements Network {
        @Override
        public InetAddress[] lookUp(String host) throws UnknownHostException {
            return Arrays.stream(InetAddress.getAllByName(host)).distinct().toArray(InetAddress[]::new);
        }

        @Override
        public boolean isLocal(InetAddress address) {
            try {
                return address.isAnyLocalAddress()
                        || address.isLoopbackAddress()
                        || NetworkInterface.getByInetAddress(address) != null;
            } catch (SocketException e) {
                return false;
            }
        }

        @Override
        public void pause() throws InterruptedException {
            Thread.sleep(RETRY_MILLIS);
        }
    }
}
