package io.leveret.node.conservation;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.Reserve;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.runtime.SerialExecutor;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The links of one node process. They have latency and keep their order, but have no flow control. */
final class InMemoryTransport implements PeerTransport {
    private final Map<PeerServiceId, PeerService> services = new EnumMap<>(PeerServiceId.class);
    private final List<PeerListener> listeners = new ArrayList<>();
    private final Map<NodeName, Link> links = new LinkedHashMap<>();
    private final NodeName name;
    private final long boot;
    private final List<SerialExecutor> loops;
    private final Supplier<Scheduler.Loop> wires;
    private int linkCount;

    /** @param wires creates the executor that delays the outgoing frames of a link */
    InMemoryTransport(NodeName name, long boot, List<SerialExecutor> loops, Supplier<Scheduler.Loop> wires) {
        this.name = name;
        this.boot = boot;
        this.loops = loops;
        this.wires = wires;
    }

    void connect(InMemoryTransport peer) {
        Link local = new Link(peer);
        Link remote = peer.new Link(this);
        local.open(remote);
        remote.open(local);
    }

    /** Holds the frames of a link in both directions, as an outage does that the link survives. */
    void interrupt(NodeName peer, long millis) {
        Link link = links.get(peer);
        link.wire.freeze(millis);
        link.remote.wire.freeze(millis);
    }

    /** Closes the peers' ends of all links, as the exit of this process does. */
    void disconnect() {
        links.values().forEach(link -> link.remote.close("the peer has exited"));
    }

    @Override
    public void register(PeerServiceId id, PeerService service) {
        services.put(id, service);
    }

    @Override
    public void addListener(PeerListener listener) {
        listeners.add(listener);
    }

    @Override
    public @Nullable PeerLink link(NodeName peer) {
        return links.get(peer);
    }

    @Override
    public void setMembers(Map<NodeName, InetSocketAddress> members) {
        throw new UnsupportedOperationException("use connect");
    }

    private final class Link implements PeerLink {
        private final int number = ++linkCount;
        private final SerialExecutor executor = loops.get(number % loops.size());
        private final Scheduler.Loop wire = wires.get();
        private final InMemoryTransport peer;
        private Link remote;
        private boolean isOpen = true;
        private long readCount;
        private long probeCount;

        Link(InMemoryTransport peer) {
            this.peer = peer;
        }

        void open(Link otherEnd) {
            remote = otherEnd;
            executor.execute(() -> {
                links.put(peer.name, this);
                listeners.forEach(listener -> listener.onLinkUp(this));
            });
        }

        private void receive(Runnable handler) {
            executor.execute(() -> {
                if (isOpen) {
                    readCount++;
                    handler.run();
                }
            });
        }

        @Override
        public PeerOutbox outbox(SerialExecutor caller) {
            return new PeerOutbox() {
                @Override
                public void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... buffers) {
                    ByteBuffer payload = concat(buffers);
                    transmit(() -> peer.services.get(service).onFrame(remote, trafficClass, payload));
                }

                @Override
                public void sendShared(
                        TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... buffers) {
                    ByteBuffer payload = concat(buffers);
                    transmit(() -> peer.services.get(service).onSharedFrame(remote, trafficClass, payload, body, 0));
                }

                private void transmit(Runnable handler) {
                    if (isOpen) {
                        caller.handOver(wire, () -> remote.receive(handler));
                    }
                }
            };
        }

        @Override
        public void close(String reason) {
            executor.run(() -> {
                if (isOpen) {
                    isOpen = false;
                    links.remove(peer.name, this);
                    listeners.forEach(listener -> listener.onLinkDown(this));
                    wire.execute(() -> remote.close(reason));
                }
            });
        }

        @Override
        public long probe() {
            wire.execute(() -> remote.receive(() -> receive(() -> {})));
            return ++probeCount;
        }

        @Override
        public NodeName peer() {
            return peer.name;
        }

        @Override
        public long peerBoot() {
            return peer.boot;
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public boolean isConnected() {
            return isOpen;
        }

        @Override
        public long readCount() {
            return readCount;
        }

        @Override
        public @Nullable Long roundTripNanos() {
            return null;
        }

        @Override
        public long unacknowledgedBytes() {
            return 0;
        }

        @Override
        public SerialExecutor executor() {
            return executor;
        }

        @Override
        public boolean isWritable(TrafficClass trafficClass) {
            return isOpen;
        }

        @Override
        public boolean hasReserve(Reserve reserve) {
            return false;
        }

        @Override
        public void useReserve(Reserve reserve, long bytes) {}

        @Override
        public void release(TrafficClass trafficClass, int bytes) {}
    }

    private static ByteBuffer concat(ByteBuffer... buffers) {
        int bytes = 0;
        for (ByteBuffer buffer : buffers) {
            bytes += buffer.remaining();
        }
        ByteBuffer payload = ByteBuffer.allocate(bytes);
        for (ByteBuffer buffer : buffers) {
            payload.put(buffer.duplicate());
        }
        return payload.flip();
    }
}
