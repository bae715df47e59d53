package io.leveret.node.cluster.peer;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Registry of the services and listeners of this node's links. All must be added before the first link opens. */
final class PeerServices {
    /** The service number occupies one byte of a frame. */
    private static final int MAX_SERVICES = 256;

    private final @Nullable PeerService[] services = new PeerService[MAX_SERVICES];
    private final List<PeerListener> listeners = new CopyOnWriteArrayList<>();

    /** @throws IllegalStateException if the service is already registered */
    void register(PeerServiceId id, PeerService service) {
        if (services[id.number()] != null) {
            throw new IllegalStateException("service " + id + " is registered twice");
        }
        services[id.number()] = service;
    }

    void addListener(PeerListener listener) {
        listeners.add(listener);
    }

    /** @param number the service byte of a frame, from 0 to 255 */
    @Nullable
    PeerService find(int number) {
        return services[number];
    }

    List<PeerListener> listeners() {
        return listeners;
    }
}
