package io.leveret.node.cluster.peer;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The services and listeners that use the links of this node. All are added before the first link is made. */
final class PeerServices {
    /** A frame has one byte for the number of its service. */
    private static final int MAX_SERVICES = 256;

    private final @Nullable PeerService[] services = new PeerService[MAX_SERVICES];
    private final List<PeerListener> listeners = new CopyOnWriteArrayList<>();

    /** @throws IllegalStateException when the service is registered already */
    void register(PeerServiceId id, PeerService service) {
        if (services[id.number()] != null) {
            throw new IllegalStateException("service " + id + " is registered twice");
        }
        services[id.number()] = service;
    }

    void addListener(PeerListener listener) {
        listeners.add(listener);
    }

    /** @param number 0 to 255, as a frame has it */
    @Nullable
    PeerService find(int number) {
        return services[number];
    }

    List<PeerListener> listeners() {
        return listeners;
    }
}
