package io.leveret.node.cluster.mqtt;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.Owner;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.cluster.replication.leader.KeySnapshots;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The requests of the MQTT peer service. All are idempotent. docs/internals/formats.md has them, with their responses. */
sealed interface MqttRequest {
    int OPEN = 1;
    int CLOSE = 2;
    int EVICT = 3;
    int READ = 4;
    int FLUSH = 5;
    int OPEN_STORED = 6;
    int UPDATE = 7;
    int AMEND = 8;
    int RESTORE = 9;
    int READ_SNAPSHOT = 10;
    int CLOSE_SNAPSHOT = 11;
    int FLUSH_ROUTING = 12;
    int STOPPING = 13;

    void write(RecordWriter out);

    /**
     * Makes a connection the owner of a client id.
     *
     * @param user null if the sender lacks the feature flag for stored sessions
     */
    record Open(
            VhostName vhost,
            String clientId,
            boolean isCleanStart,
            SessionRecord record,
            @Nullable String user) implements MqttRequest {
        boolean storesSessions() {
            return user != null;
        }

        @Override
        public void write(RecordWriter out) {
            out.putByte(user == null ? OPEN : OPEN_STORED);
            out.putText(vhost.value());
            out.putText(clientId);
            out.putFlag(isCleanStart);
            out.putBytes(record.encode());
            if (user != null) {
                out.putText(user);
            }
        }
    }

    /** The connection that makes a change, and the number of that change. */
    record Origin(VhostName vhost, String clientId, Owner owner, long sequence) {
        void write(RecordWriter out) {
            out.putText(vhost.value());
            out.putText(clientId);
            owner.write(out);
            out.putVarint(sequence);
        }

        static Origin read(RecordReader in) {
            return new Origin(new VhostName(in.getText()), in.getText(), Owner.read(in), in.getVarint());
        }
    }

    /** Changes a session, if the connection still owns it and has made no later change. */
    sealed interface Change extends MqttRequest {
        Origin origin();
    }

    /** Sets and deletes entries, atomically. */
    record Update(Origin origin, EntryChanges changes) implements Change {
        @Override
        public void write(RecordWriter out) {
            out.putByte(UPDATE);
            origin.write(out);
            changes.write(out);
        }
    }

    /**
     * Replaces the session in the connection's record.
     *
     * @param isAccepted true also cancels the previous connection's will, and false also deletes the entries
     */
    record Amend(
            Origin origin, boolean isAccepted, @Nullable StoredSession session) implements Change {
        @Override
        public void write(RecordWriter out) {
            out.putByte(AMEND);
            origin.write(out);
            out.putFlag(isAccepted);
            out.putFlag(session != null);
            if (session != null) {
                session.write(out);
            }
        }
    }

    /** Reads a page of a session's entries. The name is empty for the first page. */
    record Restore(VhostName vhost, String clientId, String afterName) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(RESTORE);
            out.putText(vhost.value());
            out.putText(clientId);
            out.putText(afterName);
        }
    }

    /** Releases a client id, if the connection still owns it. */
    record Close(VhostName vhost, String clientId, Owner owner, Closure closure) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(CLOSE);
            out.putText(vhost.value());
            out.putText(clientId);
            owner.write(out);
            closure.write(out);
        }
    }

    /** Asks a node to close one of its connections. */
    record Evict(Owner owner) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(EVICT);
            owner.write(out);
        }
    }

    /** A read of retained messages, whose response may ask for a larger page. */
    sealed interface PageRequest extends MqttRequest {
        VhostName vhost();

        int maxBytes();

        PageRequest withMaxBytes(int bytes);
    }

    /** Reads a page of retained messages that fits into {@code maxBytes}, with their bodies cut at {@code maxBodyBytes}. */
    record Read(
            VhostName vhost, String bindingKey, @Nullable String after, int maxCount, int maxBodyBytes, int maxBytes)
            implements PageRequest {
        @Override
        public Read withMaxBytes(int bytes) {
            return new Read(vhost, bindingKey, after, maxCount, maxBodyBytes, bytes);
        }

        @Override
        public void write(RecordWriter out) {
            out.putByte(READ);
            out.putText(vhost.value());
            out.putText(bindingKey);
            out.putOptionalText(after);
            out.putVarint(maxCount);
            out.putVarint(maxBodyBytes);
            out.putVarint(maxBytes);
        }
    }

    /** Waits for the retained messages that a node has routed so far. */
    record Flush() implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(FLUSH);
        }
    }

    /** Reads a page of each range from a snapshot of the retained messages. Opens one if {@code snapshot} is null. */
    record ReadSnapshot(
            VhostName vhost, KeySnapshots.@Nullable Id snapshot, List<Range> ranges, int maxCount, int maxBytes)
            implements PageRequest {
        @Override
        public ReadSnapshot withMaxBytes(int bytes) {
            return new ReadSnapshot(vhost, snapshot, ranges, maxCount, bytes);
        }

        @Override
        public void write(RecordWriter out) {
            out.putByte(READ_SNAPSHOT);
            out.putText(vhost.value());
            RetainedCodec.writeSnapshot(out, snapshot);
            out.putList(ranges, (ignored, range) -> {
                out.putText(range.bindingKey());
                out.putText(range.after());
            });
            out.putVarint(maxCount);
            out.putVarint(maxBytes);
        }
    }

    record CloseSnapshot(VhostName vhost, KeySnapshots.Id snapshot) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(CLOSE_SNAPSHOT);
            out.putText(vhost.value());
            RetainedCodec.writeSnapshot(out, snapshot);
        }
    }

    /** Announces the planned stop of a node's process to the {@link StopBarrier}. */
    record Stopping(NodeName node, long boot) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(STOPPING);
            out.putText(node.value());
            out.putVarint(boot);
        }
    }

    /** Waits until the retained messages that a node has routed so far have reached their subscribers' queues. */
    record FlushRouting() implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(FLUSH_ROUTING);
        }
    }

    static MqttRequest read(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case OPEN, OPEN_STORED ->
                new Open(
                        new VhostName(in.getText()),
                        in.getText(),
                        in.getFlag(),
                        SessionRecord.decode(in.getBytes()),
                        type == OPEN ? null : in.getText());
            case UPDATE -> new Update(Origin.read(in), EntryChanges.read(in));
            case AMEND -> new Amend(Origin.read(in), in.getFlag(), in.getFlag() ? StoredSession.read(in) : null);
            case RESTORE -> new Restore(new VhostName(in.getText()), in.getText(), in.getText());
            case CLOSE -> new Close(new VhostName(in.getText()), in.getText(), Owner.read(in), Closure.read(in));
            case EVICT -> new Evict(Owner.read(in));
            case READ ->
                new Read(
                        new VhostName(in.getText()),
                        in.getText(),
                        in.getOptionalText(),
                        in.getInt(),
                        in.getInt(),
                        in.getInt());
            case FLUSH -> new Flush();
            case READ_SNAPSHOT ->
                new ReadSnapshot(
                        new VhostName(in.getText()),
                        RetainedCodec.readSnapshot(in),
                        in.getList(range -> new Range(range.getText(), range.getText())),
                        in.getInt(),
                        in.getInt());
            case CLOSE_SNAPSHOT ->
                new CloseSnapshot(new VhostName(in.getText()), Objects.requireNonNull(RetainedCodec.readSnapshot(in)));
            case FLUSH_ROUTING -> new FlushRouting();
            case STOPPING -> new Stopping(new NodeName(in.getText()), in.getVarint());
            default -> throw new IllegalArgumentException("unknown MQTT request " + type);
        };
    }
}
