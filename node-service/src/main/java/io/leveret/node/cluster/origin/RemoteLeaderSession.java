package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A session with a leader on another node, over one link. It ends with the link. Owned by the subscriber's executor.
 */
final class RemoteLeaderSession implements LeaderSession {
    private final PeerLink link;
    private final PeerOutbox outbox;
    private final long number;
    private final long incarnation;
    private final long epoch;
    private final OriginSubscription subscription;
    private final Consumer<RemoteLeaderSession> whenClosed;

    /** @param number names this session on the link; this node never uses it twice */
    RemoteLeaderSession(
            PeerLink link,
            long number,
            long incarnation,
            long epoch,
            OriginSubscription subscription,
            Consumer<RemoteLeaderSession> whenClosed) {
        this.link = link;
        this.outbox = link.outbox(subscription.subscriber().executor());
        this.number = number;
        this.incarnation = incarnation;
        this.epoch = epoch;
        this.subscription = subscription;
        this.whenClosed = whenClosed;
    }

    SerialExecutor executor() {
        return subscription.subscriber().executor();
    }

    long number() {
        return number;
    }

    PeerLink link() {
        return link;
    }

    LeaderSessionListener listener() {
        return subscription;
    }

    /** The link ended, and the session with it. */
    void disconnected() {
        subscription.disconnected(this);
    }

    private void send(ByteBuffer frame) {
        outbox.send(TrafficClass.CLIENT, PeerServiceId.QUEUE_CLIENTS, frame);
    }

    @Override
    public void open() {
        send(RemoteFrame.subscribe(
                number,
                incarnation,
                epoch,
                subscription.options(),
                subscription.subscriber().wantsIds()));
    }

    @Override
    public void identify() {
        send(RemoteFrame.plain(RemoteFrame.IDENTIFY, number));
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        send(RemoteFrame.settle(number, from, to, settlement));
    }

    @Override
    public void giveBack(long delivery) {
        send(RemoteFrame.withNumber(RemoteFrame.GIVE_BACK, number, delivery));
    }

    @Override
    public void limit(int unsettledMax) {
        send(RemoteFrame.withNumber(RemoteFrame.LIMIT, number, unsettledMax));
    }

    @Override
    public void pause() {
        send(RemoteFrame.plain(RemoteFrame.PAUSE, number));
    }

    @Override
    public void resume() {
        send(RemoteFrame.plain(RemoteFrame.RESUME, number));
    }

    @Override
    public void get(long request) {
        send(RemoteFrame.withNumber(RemoteFrame.GET, number, request));
    }

    @Override
    public void cancel(long seen) {
        send(RemoteFrame.withNumber(RemoteFrame.CANCEL, number, seen));
    }

    @Override
    public void close() {
        whenClosed.accept(this);
        send(RemoteFrame.plain(RemoteFrame.CLOSE, number));
    }

    @Override
    public void interrupt() {
        send(RemoteFrame.plain(RemoteFrame.INTERRUPT, number));
    }

    @Override
    public boolean isRemote() {
        return true;
    }
}
