package io.leveret.node.setaside;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.ChangeCodec;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import org.jspecify.annotations.Nullable;

/** Describes the orphaned messages that were set aside from one replica. {@code queue} is null if unknown. */
public record SetAsideQueue(
        String id, @Nullable QueueDefinition queue, long messages, long bytes, long sinceMillis, String reason) {
    private static final int VERSION = 1;

    byte[] encode() {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putFlag(queue != null);
        if (queue != null) {
            ChangeCodec.write(out, new DefinitionChange.DeclareQueue(queue, null));
        }
        out.putVarint(messages);
        out.putVarint(bytes);
        out.putVarint(sinceMillis);
        out.putText(reason);
        return out.finishWithChecksum();
    }

    /** @throws CodecException if the bytes are corrupt, or have an unknown version */
    static SetAsideQueue decode(String id, byte[] bytes) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        in.expectVersion("version", VERSION);
        QueueDefinition queue = in.getFlag() && ChangeCodec.read(in) instanceof DefinitionChange.DeclareQueue declared
                ? declared.queue()
                : null;
        return new SetAsideQueue(id, queue, in.getVarint(), in.getVarint(), in.getVarint(), in.getText());
    }

    @Override
    public String toString() {
        return messages + (messages == 1 ? " message of " : " messages of ")
                + (queue == null ? "an unknown queue" : "queue " + queue.name()) + " (id " + id + ")";
    }
}
