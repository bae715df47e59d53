package io.leveret.node.broker.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressSelectorTest {
    @Test
    void threeAddressesAreTriedAndFailedOnesGoLast() throws UnknownHostException {
        List<InetAddress> all = new ArrayList<>();
        for (byte i = 1; i <= 5; i++) {
            all.add(InetAddress.getByAddress(new byte[] {127, 0, 0, i}));
        }
        AddressSelector order = new AddressSelector();

        assertThat(order.candidates(all)).isEqualTo(all.subList(0, 3));
        order.candidates(all).forEach(order::markFailed);
        assertThat(order.candidates(all)).containsExactly(all.get(3), all.get(4), all.get(0));
        order.candidates(all).forEach(order::markFailed);
        assertThat(order.candidates(all)).isEqualTo(all.subList(1, 4));
        assertThat(order.candidates(all.subList(0, 1))).containsExactly(all.get(0));
    }
}
