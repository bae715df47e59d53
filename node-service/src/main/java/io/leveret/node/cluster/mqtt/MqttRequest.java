package io.leveret.node.cluster.mqtt;

import io.leveret.model.VhostName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.Owner;
import org.jspecify.annotations.Nullable;

/** The requests of the MQTT peer service. All are idempotent. docs/internals/formats.md has them, with their responses. */
sealed interface MqttRequest {
    int OPEN = 1;
    int CLOSE = 2;
    int EVICT = 3;
    int READ = 4;
    int FLUSH = 5;

    void write(RecordWriter out);

    /** Makes a connection the owner of a client id. */
    record Open(VhostName vhost, String clientId, boolean isCleanStart, SessionRecord record) implements MqttRequest {
        @Override
        public void write(RecordWriter out) {
            out.putByte(OPEN);
            out.putText(vhost.value());
            out.putText(clientId);
            out.putFlag(isCleanStart);
            out.putBytes(record.encode());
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

    /** Reads a page of retained messages that fits into {@code maxBytes}, with their bodies cut at {@code maxBodyBytes}. */
    record Read(
            VhostName vhost, String bindingKey, @Nullable String after, int maxCount, int maxBodyBytes, int maxBytes)
            implements MqttRequest {
        Read withMaxBytes(int bytes) {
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

    static MqttRequest read(RecordReader in) {
        int type = in.getByte();
        return switch (type) {
            case OPEN ->
                new Open(new VhostName(in.getText()), in.getText(), in.getFlag(), SessionRecord.decode(in.getBytes()));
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
            default -> throw new IllegalArgumentException("unknown MQTT request " + type);
        };
    }
}
