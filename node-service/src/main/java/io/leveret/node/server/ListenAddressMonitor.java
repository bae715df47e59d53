package io.leveret.node.server;

import io.leveret.model.server.ConditionLog;
import io.leveret.node.config.ListenAddress;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.runtime.LocalAddresses;
import java.net.UnknownHostException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects that this machine has lost the address of the inter-node ports. Blocking, and not thread-safe. */
final class ListenAddressMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ListenAddressMonitor.class);

    private final LocalAddresses addresses = LocalAddresses.ofThisMachine();
    private final ListenAddress address;
    private final Consumer<String> listener;
    private final ConditionLog addressLoss = new ConditionLog(LOG);

    /** @param listener moves the ports to a new IP address; called again if it throws {@link ListenException} */
    ListenAddressMonitor(ListenAddress address, Consumer<String> listener) {
        this.address = address;
        this.listener = listener;
    }

    void poll() {
        try {
            addresses.findReplacement(address.host(), address.ip()).ifPresent(listener);
            addressLoss.resolve("the inter-node ports have an address again");
        } catch (UnknownHostException | ListenException e) {
            addressLoss.report(
                    "this machine has lost the address {} of the inter-node ports, will retry: {}",
                    address.ip(),
                    e.getMessage());
        }
    }
}
