package io.leveret.node.cluster.replication.core.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChecksumPageTest {
    private static final MessageId ID = new MessageId(1, 1);
    private static final byte[] ONE = {1};
    private static final byte[] NONE = {};
    private static final Message MESSAGE = new Message("x", "k", NONE, ONE, true);

    private static long checksum(Message message, boolean isRedelivered, int priority, long deadline) {
        return new ChecksumPage(List.of(), ID, ID)
                .toResponse(1, List.of(new MessageCopy(ID, message, null, isRedelivered, priority, deadline)))
                .checksums()
                .get(0)
                .checksum();
    }

    @Test
    void everyPartOfAMessageCountsExceptItsRedelivery() {
        Stream<Long> ofMessages = Stream.of(
                        MESSAGE,
                        new Message("y", "k", NONE, ONE, true),
                        new Message("x", "l", NONE, ONE, true),
                        new Message("xk", "", NONE, ONE, true),
                        new Message("x", "k", ONE, ONE, true),
                        new Message("x", "k", ONE, NONE, true),
                        new Message("x", "k", NONE, new byte[] {2}, true),
                        new Message("x", "k", NONE, ONE, false))
                .map(each -> checksum(each, false, 0, 0));

        assertThat(Stream.concat(ofMessages, Stream.of(checksum(MESSAGE, false, 1, 0), checksum(MESSAGE, false, 0, 1))))
                .doesNotHaveDuplicates();
        assertThat(checksum(MESSAGE, true, 0, 0)).isEqualTo(checksum(MESSAGE, false, 0, 0));
    }
}
