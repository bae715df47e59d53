package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.ReplicaLinks;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.flow.InFlightBatches;
import io.leveret.node.cluster.replication.flow.MirrorWindows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one queue's events to its mirrors. Each event is encoded once, for the journal and all mirrors. A batch is sent
 * in as few frames as possible, which also carry the commit point. Owned by the queue's executor.
 */
final class MirrorStreams {
    /** Maximum frame size, which matches one socket write. A single event may exceed it. */
    private static final int MAX_FRAME_BYTES = 128 << 10;

    /** A mirror keeps events in memory until they are committed, so it soon learns the commit of a larger frame. */
    private static final int MAX_LAZY_COMMIT_BYTES = 4 << 10;

    private final ReplicaContext context;
    private final ReplicaLinks links;
    private final MirrorWindows windows;

    /** The buffered events, and the sessions to which they will be sent. */
    private final List<ByteBuffer> buffers = new ArrayList<>();

    private List<MirrorSession> receivers = List.of();
    private int eventCount;
    private int bufferedBytes;
    private boolean hasPersistent;

    /** Whether a merged message is buffered. Those bypass admission control, so the send window must limit them. */
    private boolean hasMerged;

    private MessageId lastEvent = MessageId.ZERO;
    private MessageId lastSentEvent = MessageId.ZERO;

    /** The sessions that have not been sent the latest commit point. */
    private List<MirrorSession> awaitingCommit = List.of();

    /** Size of the events that were sent since the mirrors last learned that everything before them is committed. */
    private long unannouncedBytes;

    private boolean hasSentEvents;

    MirrorStreams(ReplicaComponents replica, MirrorWindows windows) {
        this.context = replica.context();
        this.links = replica.links();
        this.windows = windows;
    }

    void add(ReplicaRecord.Event event, ByteBuffer header, List<MirrorSession> sessions, LeaderCore core) {
        if (!sessions.equals(receivers)) {
            flush(core);
        }
        receivers = sessions;
        Message message = ReplicaRecordCodec.messageOf(event);
        bufferedBytes += ReplicaMessageCodec.addRecord(buffers, header, message);
        eventCount++;
        lastEvent = event.id();
        hasMerged |= event instanceof ReplicaRecord.Merged merged && !merged.isFromActive();
        hasPersistent |= message != null && message.isPersistent();
        if (message != null && context.mayShareBody(message)) {
            // A body that is shared between queues must be the last part of its frame, so send the frame now.
            buffers.remove(buffers.size() - 1);
            send(receivers, message.body(), core);
        } else if (bufferedBytes > MAX_FRAME_BYTES) {
            flush(core);
        }
    }

    /** Called when the commit point advances. It is sent with the next events, or by {@link #flushAll}. */
    void onCommitted(List<MirrorSession> sessions) {
        awaitingCommit = sessions;
    }

    /** Whether the mirrors hold too much uncommitted data for the commit point to wait for further events. */
    boolean isCommitPointUrgent() {
        return unannouncedBytes > MAX_LAZY_COMMIT_BYTES;
    }

    /** Returns whether events were sent since the last call. */
    boolean pollActivity() {
        boolean wasActive = hasSentEvents;
        hasSentEvents = false;
        return wasActive;
    }

    /** Sends the buffered events, if any. */
    void flush(LeaderCore core) {
        if (eventCount > 0) {
            send(receivers, null, core);
        }
    }

    /** Sends the buffered events, and the latest commit point even if no events are buffered. */
    void flushAll(LeaderCore core) {
        flush(core);
        if (!awaitingCommit.isEmpty()) {
            send(awaitingCommit, null, core);
        }
    }

    private void send(List<MirrorSession> sessions, byte @Nullable [] sharedBody, LeaderCore core) {
        ByteBuffer[] frame = new ByteBuffer[1 + buffers.size()];
        for (int i = 1; i < frame.length; i++) {
            frame[i] = buffers.get(i - 1);
        }
        InFlightBatches.Batch batch = new InFlightBatches.Batch(lastEvent, bufferedBytes, hasPersistent);
        for (int i = 0; i < sessions.size(); i++) {
            MirrorSession session = sessions.get(i);
            if (links.isBound(session.node())
                    && (eventCount == 0
                            ? !windows.isFull(session)
                            : windows.tryAdd(session, batch, !hasMerged && core.isNeeded(session.node())))) {
                RecordWriter header = new RecordWriter(64);
                ReplicaMessageCodec.writeEventsHead(header, core.epoch(), session.id(), core.committed(), eventCount);
                frame[0] = header.view();
                links.send(session.node(), TrafficClass.LIVE, sharedBody, frame);
            }
        }
        if (sessions.equals(awaitingCommit)) {
            awaitingCommit = List.of();
        }
        unannouncedBytes = (core.committed().compareTo(lastSentEvent) < 0 ? unannouncedBytes : 0) + bufferedBytes;
        lastSentEvent = lastEvent;
        hasSentEvents |= eventCount > 0;
        buffers.clear();
        eventCount = 0;
        bufferedBytes = 0;
        hasPersistent = false;
        hasMerged = false;
    }
}
