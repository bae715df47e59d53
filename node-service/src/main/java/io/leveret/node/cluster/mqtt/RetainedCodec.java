package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.KeySnapshots;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes pages of retained messages and the ids of snapshots, as in docs/internals/formats.md. Deterministic. */
final class RetainedCodec {
    private RetainedCodec() {}

    static void writePage(RecordWriter out, List<MessageCopy> copies, @Nullable String next, int maxBodyBytes) {
        out.putOptionalText(next);
        out.putList(copies, (ignored, copy) -> {
            Message message = copy.message();
            byte[] body = message.body();
            out.putVarint(copy.expiresAtMillis());
            out.putVarint(body.length);
            out.putText(message.routingKey());
            out.putBytes(message.header());
            out.putBytes(body.length > maxBodyBytes ? Arrays.copyOf(body, maxBodyBytes) : body);
        });
    }

    static RetainedPage readPage(RecordReader in) {
        String next = in.getOptionalText();
        return new RetainedPage(in.getList(RetainedCodec::readEntry), next);
    }

    private static RetainedPage.Entry readEntry(RecordReader in) {
        long expiresAtMillis = in.getVarint();
        int bodyBytes = in.getInt();
        String key = in.getText();
        byte[] header = in.getBytes();
        // The queue stores every message as persistent, so only the properties still have the QoS.
        Message message = new Message(
                "", key, header, in.getBytes(), MessageProperties.of(header).deliveryMode() == 2);
        return new RetainedPage.Entry(
                message, bodyBytes, expiresAtMillis == LiveMessage.NEVER ? null : expiresAtMillis);
    }

    static void writeSnapshot(RecordWriter out, KeySnapshots.@Nullable Id snapshot) {
        out.putVarint(snapshot == null ? 0 : snapshot.number());
        if (snapshot != null) {
            out.putId(snapshot.end());
        }
    }

    static KeySnapshots.@Nullable Id readSnapshot(RecordReader in) {
        long number = in.getVarint();
        return number == 0 ? null : new KeySnapshots.Id(in.getId(), number);
    }
}
