package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalAddressesTest {
    private final Container container = new Container();
    private final LocalAddresses addresses = new LocalAddresses(container, container);

    /** The host names of a container network. Time passes only during pauses. */
    private static final class Container implements LocalAddresses.Network, NodeClock {
        private static final Map<String, List<String>> NAMES = Map.of(
                "node1", List.of("172.18.0.2"),
                "both-families", List.of("fd00::2", "172.18.0.2"),
                "two-networks", List.of("172.18.0.2", "172.19.0.2"),
                "one-of-them-here", List.of("172.18.0.3", "172.18.0.2"),
                "node2", List.of("172.18.0.3"));
        private static final Set<String> HERE =
                Set.of("0.0.0.0", "127.0.1.1", "172.18.0.2", "172.19.0.2", "fd00:0:0:0:0:0:0:2");

        private int pauses;
        private int namesKnownAfter;

        @Override
        public InetAddress[] lookUp(String host) throws UnknownHostException {
            boolean isLiteral = host.matches("[0-9.]+|.*:.*");
            if (!isLiteral && (pauses < namesKnownAfter || !NAMES.containsKey(host))) {
                throw new UnknownHostException(host);
            }
            List<String> found = isLiteral ? List.of(host) : NAMES.get(host);
            InetAddress[] addresses = new InetAddress[found.size()];
            for (int i = 0; i < addresses.length; i++) {
                addresses[i] = InetAddress.getByName(found.get(i));
            }
            return addresses;
        }

        @Override
        public boolean isLocal(InetAddress address) {
            return HERE.contains(address.getHostAddress());
        }

        @Override
        public void pause() {
            pauses++;
        }

        @Override
        public long nanoTime() {
            return pauses * 1_000_000_000L;
        }

        @Override
        public long currentTimeMillis() {
            return pauses * 1_000L;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "172.18.0.2, 172.18.0.2",
        "0.0.0.0, 0.0.0.0",
        "fd00::2, fd00:0:0:0:0:0:0:2",
        "[fd00::2], fd00:0:0:0:0:0:0:2",
        "node1, 172.18.0.2",
        "both-families, 172.18.0.2",
        "one-of-them-here, 172.18.0.2"
    })
    void aHostLeadsToItsAddressOnThisMachine(String host, String address) throws Exception {
        assertThat(addresses.find(host)).isEqualTo(address);
        assertThat(container.pauses).isZero();
    }

    @Test
    void replacesOnlyLostAddress() throws Exception {
        assertThat(addresses.findReplacement("node1", "172.19.0.2")).isEmpty();
        assertThat(addresses.findReplacement("nobody", "172.19.0.2")).isEmpty();
        assertThat(addresses.findReplacement("node1", "172.18.0.9")).contains("172.18.0.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "node2", "two-networks", "127.0.1.1"})
    void rejectsUnusableReplacement(String host) {
        assertThatThrownBy(() -> addresses.findReplacement(host, "172.18.0.9"))
                .isInstanceOf(UnknownHostException.class);
    }

    @Test
    void anUnknownNameIsLookedUpAgain() throws Exception {
        container.namesKnownAfter = 5;
        assertThat(addresses.find("node1")).isEqualTo("172.18.0.2");
        assertThat(container.pauses).isEqualTo(5);
    }

    @Test
    void aNodeThatIsAloneTakesTheFirstOfSeveralAddresses() throws UnknownHostException {
        assertThat(addresses.findFirst("two-networks")).isEqualTo("172.18.0.2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nobody       | cannot resolve host nobody                            | 20",
                "node2        | node2 (172.18.0.3) is not an address of this machine  | 20",
                "172.18.0.3   | 172.18.0.3 is not an address of this machine          | 0",
                "two-networks | has several addresses here, 172.18.0.2, 172.19.0.2; give the one to listen on | 0"
            })
    void whatLeadsToNoAddressOrToSeveralIsRefusedInOneLine(String host, String reason, int seconds) {
        assertThatThrownBy(() -> addresses.find(host))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("\n");
        assertThat(container.pauses).isEqualTo(seconds);
    }
}
