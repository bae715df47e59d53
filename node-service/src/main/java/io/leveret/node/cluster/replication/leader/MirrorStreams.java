package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.flow.InFlightBatches;
import io.leveret.node.cluster.replication.flow.MirrorWindows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one queue's events to its mirrors. Each event is encoded once, for the journal and all mirrors. A batch is sent
 * in as few frames as possible, which also carry the commit point. Owned by the queue's executor.
 */
final class MirrorStreams {
    /** Maximum frame size, which matches one socket write. A single event may exceed it. */
    private static final int MAX_FRAME_BYTES = 128 << 10;

    /** A mirror keeps events in memory until they are committed, so it soon learns the commit of a larger frame. */
    private static final int MAX_LAZY_COMMIT_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(MirrorStreams.class);

    private final ReplicaComponents replica;
    private final LeaderCore core;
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

    MirrorStreams(ReplicaComponents replica, LeaderCore core, MirrorWindows windows) {
        this.replica = replica;
        this.core = core;
        this.windows = windows;
    }

    void add(ReplicaRecord.Event event, List<MirrorSession> sessions) {
        // A reconnected mirror may lack more events than fit into its send window. Do not encode the excess.
        if (sessions.size() == 1 && windows.isFull(sessions.get(0))) {
            return;
        }
        if (!sessions.equals(receivers)) {
            flush();
        }
        receivers = sessions;
        Message message = ReplicaRecordCodec.messageOf(event);
        bufferedBytes += ReplicaMessageCodec.addRecord(buffers, replica.disk().encodedHead(event), message);
        eventCount++;
        lastEvent = event.id();
        hasMerged |= event instanceof ReplicaRecord.Merged merged && !merged.isFromActive();
        hasPersistent |= message != null && message.isPersistent();
        if (message != null && replica.context().mayShareBody(message)) {
            // A body that is shared between queues must be the last part of its frame, so send the frame now.
            buffers.remove(buffers.size() - 1);
            send(receivers, message.body());
        } else if (bufferedBytes > MAX_FRAME_BYTES) {
            flush();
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
    void flush() {
        if (eventCount > 0) {
            send(receivers, null);
        }
    }

    /** Sends the buffered events, and the latest commit point even if no events are buffered. */
    void flushAll() {
        flush();
        if (!awaitingCommit.isEmpty()) {
            send(awaitingCommit, null);
        }
    }

    /** Sends a message after the buffered events. */
    void send(int node, ReplicaMessage message) {
        flush();
        boolean isNewSession = message instanceof ReplicaMessage.Adopt
                || message instanceof ReplicaMessage.CutBegin
                || message instanceof ReplicaMessage.Survey;
        if (isNewSession) {
            windows.remove(node);
        }
        replica.links().send(node, message);
    }

    void endFullSessions() {
        for (MirrorSession session : windows.pollFullSessions(core)) {
            LOG.debug(
                    "queue {}: the mirror on node {} has too many unacknowledged events",
                    replica.name(),
                    session.node());
            core.endSession(session);
        }
    }

    private void send(List<MirrorSession> sessions, byte @Nullable [] sharedBody) {
        ByteBuffer[] frame = new ByteBuffer[1 + buffers.size()];
        for (int i = 1; i < frame.length; i++) {
            frame[i] = buffers.get(i - 1);
        }
        InFlightBatches.Batch batch = new InFlightBatches.Batch(lastEvent, bufferedBytes, hasPersistent);
        for (int i = 0; i < sessions.size(); i++) {
            MirrorSession session = sessions.get(i);
            if (replica.links().isBound(session.node())
                    && (eventCount == 0
                            ? !windows.isFull(session)
                            : windows.tryAdd(session, batch, !hasMerged && core.isNeeded(session.node())))) {
                RecordWriter header = new RecordWriter(64);
                ReplicaMessageCodec.writeEventsHead(header, core.epoch(), session.id(), core.committed(), eventCount);
                frame[0] = header.view();
                replica.links().send(session.node(), TrafficClass.LIVE, sharedBody, frame);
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
