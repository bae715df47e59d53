package io.leveret.node.cluster.origin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Subscriber.CancelReason;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.core.Claim;
import io.leveret.node.broker.queue.core.UnsettledDeliveries;
import io.leveret.node.broker.vhost.ReplyAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RemoteFrameTest {
    private static ByteBuffer rest(ByteBuffer frame, byte type, long session) {
        assertThat(frame.get()).isEqualTo(type);
        assertThat(frame.getLong()).isEqualTo(session);
        return frame;
    }

    private static String hex(ByteBuffer frame) {
        byte[] bytes = new byte[frame.remaining()];
        frame.duplicate().get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    @Test
    void framesHaveTheDocumentedBytes() {
        assertThat(hex(RemoteFrame.settle(7, 1, 3, Settlement.REJECT)))
                .isEqualTo("02" + "0000000000000007" + "0000000000000001" + "0000000000000003" + "02");
        assertThat(hex(RemoteFrame.cancelled(7, CancelReason.LEADER_CHANGED))).isEqualTo("25000000000000000701");
        Message message = new Message("ex", "key", new byte[] {1, 2}, new byte[] {3}, true);
        assertThat(hex(RemoteFrame.deliverHead(7, 5, null, message, true)))
                .isEqualTo(
                        "24" + "0000000000000007" + "0000000000000005" + "03" + "00026578" + "00036b6579" + "00000002");
        assertThat(hex(RemoteFrame.deliverHead(7, 5, new MessageId(2, 9), message, true)))
                .isEqualTo("2b" + "0000000000000007" + "0000000000000005" + "0000000000000002" + "0000000000000009"
                        + "03" + "00026578" + "00036b6579" + "00000002");
    }

    @Test
    void answersToRequestsHaveTheDocumentedBytes() {
        Message message = new Message("", "key", new byte[] {1, 2}, new byte[] {3}, false);
        ReplyAddress address = new ReplyAddress(4, 5, "secret");
        ByteBuffer head = RemoteFrame.replyHead(address, message);
        assertThat(hex(head))
                .isEqualTo("0000000000000005" + "0006736563726574" + "00" + "0000" + "00036b6579" + "00000002");
        assertThat(RemoteFrame.readReplyAddress(4, head)).isEqualTo(address);
        assertThat(hex(RemoteFrame.replyChannelQuery(address))).isEqualTo("0000000000000005" + "0006736563726574");
    }

    @Test
    void aMessageIsDecodedAsItWasEncoded() {
        Message message = new Message("exch", "ключ", new byte[] {0x10, 0, 2}, "body".getBytes(UTF_8), false);
        ByteBuffer head = RemoteFrame.deliverHead(9, 4, null, message, true);
        ByteBuffer frame = ByteBuffer.allocate(head.remaining() + 7);
        frame.put(head).put(message.header()).put(message.body()).flip();
        ByteBuffer in = rest(frame, RemoteFrame.DELIVER, 9);
        assertThat(in.getLong()).isEqualTo(4);
        RemoteFrame.DecodedMessage decodedMessage = RemoteFrame.readMessage(in);
        assertThat(decodedMessage.isFlagged()).isTrue();
        assertThat(decodedMessage.message()).usingRecursiveComparison().isEqualTo(message);
    }

    @Test
    void optionsKeepTheFieldsThatALeaderNeeds() {
        SubscriptionOptions options = new SubscriptionOptions(
                "conn.1", "tag", true, false, 30, true, Map.of("x-priority", 5, "x-cancel-on-ha-failover", true));
        ByteBuffer in = rest(
                RemoteFrame.subscribe(3, 11, 12, new RemoteFrame.SubscribeRequest(options, true, null)),
                RemoteFrame.SUBSCRIBE,
                3);
        assertThat(in.getLong()).isEqualTo(11);
        assertThat(in.getLong()).isEqualTo(12);
        RemoteFrame.SubscribeRequest subscribeRequest = RemoteFrame.readSubscribeRequest(in);
        assertThat(subscribeRequest.options())
                .isEqualTo(new SubscriptionOptions("conn.1", "tag", true, false, 30, true, Map.of("x-priority", 5)));
        assertThat(subscribeRequest.needsMessageIds()).isTrue();
        assertThat(in.hasRemaining()).isFalse();
    }

    @Test
    void answersAreDecodedAsTheyWereEncoded() {
        QueueCounts counts = new QueueCounts(5, 6, 7, 8);
        assertThat(new LeaderQuery.Counts().encodeResponse(counts).getLong())
                .as("the ready count that release 1.1.0 reads")
                .isEqualTo(13);
        assertThat(new LeaderQuery.Counts().decodeResponse(new LeaderQuery.Counts().encodeResponse(counts)))
                .isEqualTo(counts);
        QueueStatistics statistics = new QueueStatistics(
                1,
                2,
                3,
                4,
                5,
                6,
                7,
                8,
                9,
                10,
                11,
                12,
                13,
                14,
                15,
                16,
                17,
                18L,
                true,
                List.of(new QueueStatistics.ConsumerStatistics("id", "tag", true, false, 9, true)),
                19L,
                new QueueStatistics.Retries(20, 21, 22L, 23L),
                24,
                null);
        assertThat(new LeaderQuery.Statistics().decodeResponse(new LeaderQuery.Statistics().encodeResponse(statistics)))
                .isEqualTo(statistics);

        ByteBuffer encoded = new LeaderQuery.Statistics().encodeResponse(statistics);
        QueueStatistics ofOlderRelease =
                new LeaderQuery.Statistics().decodeResponse(encoded.limit(encoded.limit() - 6 * Long.BYTES));
        assertThat(ofOlderRelease.oldestMessageMillis()).isNull();
        assertThat(ofOlderRelease.retries()).isEqualTo(QueueStatistics.Retries.NONE);
    }

    @Test
    void presenceQueryIsDecodedAsItWasEncoded() {
        IdRangeSet ids = IdRangeSet.of(new MessageId(1, 1), new MessageId(2, 7));
        LeaderQuery.Presence query = new LeaderQuery.Presence(ids);
        ByteBuffer in = query.encodeRequest(3, 4);
        assertThat(new long[] {in.get(), in.getLong(), in.getLong()}).containsExactly(9, 3, 4);
        assertThat(LeaderQuery.of(query.typeCode(), in)).isEqualTo(query);
        assertThat(query.decodeResponse(query.encodeResponse(ids))).isEqualTo(ids);
    }

    @Test
    void aClientNamePrecedesTheClaim() {
        SubscriptionOptions options =
                new SubscriptionOptions("id", "tag", false, false, 1, false, Map.of()).withClientName("mailer-é");
        Claim claim = new Claim(
                7,
                true,
                new UnsettledDeliveries(),
                IdRangeSet.of(new MessageId(1, 1)),
                IdRangeSet.of(new MessageId(1, 1)),
                List.of());
        ByteBuffer frame = RemoteFrame.subscribe(1, 2, 3, new RemoteFrame.SubscribeRequest(options, false, claim));

        RemoteFrame.SubscribeRequest read =
                RemoteFrame.readSubscribeRequest(frame.position(RemoteFrame.HEAD_BYTES + 16));

        assertThat(read.options()).isEqualTo(options);
        assertThat(read.claim().lastNumber()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource(names = {"RETURN", "RELEASE"})
    void anOlderReleaseReadsEachVariantAsARequeue(Settlement variant) {
        ByteBuffer frame = RemoteFrame.settle(1, 2, 3, variant).position(RemoteFrame.HEAD_BYTES + 16);

        assertThat(RemoteFrame.readSettlement(frame.duplicate())).isEqualTo(variant);
        assertThat(RemoteFrame.readSettlement(frame.limit(frame.position() + 1)))
                .isEqualTo(Settlement.REQUEUE);
    }

    @Test
    void invalidFramesThrowOnlyTheExpectedException() {
        Random random = new Random(20_261_130);
        for (int round = 0; round < 5_000; round++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            for (int reader = 0; reader < 4; reader++) {
                int which = reader;
                try {
                    read(which, ByteBuffer.wrap(bytes));
                } catch (BufferUnderflowException | IllegalArgumentException e) {
                    // The link is closed for this exception.
                    assertThat(e).isNotNull();
                }
            }
        }
        assertThatThrownBy(() -> RemoteFrame.readCancelReason(ByteBuffer.wrap(new byte[] {9})))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static void read(int which, ByteBuffer in) {
        switch (which) {
            case 0 -> RemoteFrame.readMessage(in);
            case 1 -> RemoteFrame.readSubscribeRequest(in);
            case 2 -> RemoteFrame.readSettlement(in);
            default -> RemoteFrame.readString(in);
        }
    }
}
