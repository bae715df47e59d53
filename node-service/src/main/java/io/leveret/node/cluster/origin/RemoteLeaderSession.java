package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerOutbox;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A session with a remote leader over one link. It ends when the link closes. Owned by the subscriber's executor. */
final class RemoteLeaderSession implements LeaderSession {
    private final PeerLink link;
    private final PeerOutbox outbox;
    private final long sessionId;
    private final long incarnation;
    private final long epoch;
    private final OriginSubscription subscription;
    private final boolean usesInlineIds;
    private final Consumer<RemoteLeaderSession> onClosed;

    /** @param sessionId identifies this session on the link; never reused by this node */
    RemoteLeaderSession(
            PeerLink link,
            long sessionId,
            long incarnation,
            long epoch,
            OriginSubscription subscription,
            boolean usesInlineIds,
            Consumer<RemoteLeaderSession> onClosed) {
        this.link = link;
        this.outbox = link.outbox(subscription.subscriber().executor()).forStream(incarnation);
        this.sessionId = sessionId;
        this.incarnation = incarnation;
        this.epoch = epoch;
        this.subscription = subscription;
        this.usesInlineIds = usesInlineIds;
        this.onClosed = onClosed;
    }

    SerialExecutor executor() {
        return subscription.subscriber().executor();
    }

    long sessionId() {
        return sessionId;
    }

    PeerLink link() {
        return link;
    }

    LeaderSessionListener listener() {
        return subscription;
    }

    /** Called when the link closes, which also ends the session. */
    void onDisconnected() {
        subscription.onDisconnected(this);
    }

    private void send(ByteBuffer frame) {
        outbox.send(TrafficClass.CLIENT, PeerServiceId.QUEUE_CLIENTS, frame);
    }

    @Override
    public void open(@Nullable Claim claim) {
        ByteBuffer frame = RemoteFrame.subscribe(
                sessionId,
                incarnation,
                epoch,
                new RemoteFrame.SubscribeRequest(
                        subscription.options(), subscription.subscriber().needsMessageIds(), claim));
        send(usesInlineIds ? RemoteFrame.withInlineIds(frame) : frame);
    }

    @Override
    public void onClaimPrepared() {
        send(RemoteFrame.withoutPayload(RemoteFrame.CLAIM_PREPARED, sessionId));
    }

    @Override
    public void requestSettlementReport() {
        send(RemoteFrame.withoutPayload(RemoteFrame.REQUEST_SETTLEMENT_REPORT, sessionId));
    }

    @Override
    public void requestMessageIds() {
        send(RemoteFrame.withoutPayload(RemoteFrame.REQUEST_MESSAGE_IDS, sessionId));
    }

    @Override
    public void settle(long from, long to, Settlement settlement) {
        send(RemoteFrame.settle(sessionId, from, to, settlement));
    }

    @Override
    public void returnUndelivered(long number) {
        send(RemoteFrame.withNumber(RemoteFrame.RETURN_UNDELIVERED, sessionId, number));
    }

    @Override
    public void setMaxUnsettled(int maxUnsettled) {
        send(RemoteFrame.withNumber(RemoteFrame.LIMIT, sessionId, maxUnsettled));
    }

    @Override
    public void pause() {
        send(RemoteFrame.withoutPayload(RemoteFrame.PAUSE, sessionId));
    }

    @Override
    public void resume() {
        send(RemoteFrame.withoutPayload(RemoteFrame.RESUME, sessionId));
    }

    @Override
    public void get(long requestId) {
        send(RemoteFrame.withNumber(RemoteFrame.GET, sessionId, requestId));
    }

    @Override
    public void cancel(long lastSeen) {
        send(RemoteFrame.withNumber(RemoteFrame.CANCEL, sessionId, lastSeen));
    }

    @Override
    public void close() {
        onClosed.accept(this);
        send(RemoteFrame.withoutPayload(RemoteFrame.CLOSE, sessionId));
    }

    @Override
    public void abort() {
        onClosed.accept(this);
        send(RemoteFrame.withoutPayload(RemoteFrame.ABORT, sessionId));
    }

    @Override
    public void reportInterruption() {
        send(RemoteFrame.withoutPayload(RemoteFrame.INTERRUPT, sessionId));
    }

    @Override
    public boolean isRemote() {
        return true;
    }
}
