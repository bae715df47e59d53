package io.leveret.node.control.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.control.timeline.RemovalCoalescer.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalCoalescerTest {
    private final RemovalCoalescer coalescer = new RemovalCoalescer();
    private long now = -5_000;

    @Test
    void aPurgeLoopIsAddedUpAndHidesNoOtherQueue() {
        for (int i = 0; i < 10_000; i++) {
            delete("ann", Author.AMQP, "/", "loop", DroppedMessages.exactly(2));
        }
        delete("ann", Author.AMQP, "/", "invoices", DroppedMessages.exactly(50));

        List<Item> immediate = coalescer.drain(now);
        assertThat(immediate).hasSize(RemovalCoalescer.MAX_SINGLE_ENTRIES + 1);
        assertThat(immediate).last().extracting(Item::reason).isEqualTo("50 messages were dropped. By ann.");
        assertThat(drainSums())
                .extracting(Item::reason)
                .containsExactly(
                        "19,990 messages were dropped. This is the sum of 9,995 removals. The last one: By ann.");
        assertThat(coalescer.hasSums()).isFalse();
    }

    @Test
    void aFleetKeepsItsTotalAndItsOwnTopic() {
        for (int i = 0; i < 10_000; i++) {
            delete("device" + i, Author.MQTT, "/", "mqtt-subscription-" + i + "qos1", DroppedMessages.exactly(3));
        }
        delete("deploy", Author.AMQP, "/", "invoices", DroppedMessages.exactly(50));

        List<Item> items = drainSums();
        assertThat(items).hasSize(RemovalCoalescer.MAX_OBJECTS_PER_CLIENT + 2);
        assertThat(total(items)).isEqualTo(DroppedMessages.exactly(30_050));
        assertThat(items)
                .filteredOn(item -> item.topic().equals(TimelineEntry.CLIENTS))
                .extracting(item -> item.action().name())
                .containsExactly("invoices");
    }

    @Test
    void aClientBeyondItsQuotaHidesNeitherOthersNorALargeRemoval() {
        for (int i = 0; i < 1_000; i++) {
            delete("tests", Author.AMQP, "/", "q" + i, DroppedMessages.exactly(1));
        }
        coalescer.drain(now);
        delete("tests", Author.AMQP, "/", "large", DroppedMessages.exactly(RemovalCoalescer.LARGE_COUNT));
        delete("deploy", Author.AMQP, "/", "small", DroppedMessages.exactly(1));
        assertThat(coalescer.drain(now))
                .extracting(item -> item.action().name())
                .containsExactly("large", "small");

        now += RemovalCoalescer.PERIOD_MILLIS;
        assertThat(total(coalescer.drain(now))).isEqualTo(DroppedMessages.exactly(900));
        delete("tests", Author.AMQP, "/", "later", DroppedMessages.exactly(1));
        assertThat(coalescer.drain(now)).hasSize(1);
    }

    @Test
    void manyUsersAndVhostsAreBoundedAndAnUnknownCountStaysUnknown() {
        for (int i = 0; i < 10_000; i++) {
            delete("user" + i, Author.AMQP, "vhost" + i, "q", DroppedMessages.exactly(1));
        }
        delete("ann", Author.AMQP, "/", "down", DroppedMessages.UNKNOWN);

        List<Item> items = drainSums();
        assertThat(items).hasSize(RemovalCoalescer.MAX_KEYS + 1);
        assertThat(total(items)).isEqualTo(new DroppedMessages(10_000, false));
    }

    private void delete(String user, String via, String vhost, String queue, DroppedMessages dropped) {
        coalescer.add(
                Removal.ofDeletion(QueueName.of(vhost, queue), dropped),
                new Removal.Requester(user, via, "By " + user + "."),
                now,
                1);
    }

    private List<Item> drainSums() {
        now += RemovalCoalescer.SUM_INTERVAL_MILLIS;
        return coalescer.drain(now);
    }

    private static DroppedMessages total(List<Item> items) {
        return items.stream()
                .map(item -> new TimelineEntry(
                        "id",
                        1,
                        1,
                        item.topic(),
                        new Author(item.user(), item.via(), "a"),
                        item.action(),
                        new Result(Result.DONE, item.reason(), null, null),
                        List.of()))
                .map(entry -> DroppedMessages.of(entry).orElseThrow())
                .reduce(DroppedMessages.NONE, DroppedMessages::plus);
    }
}
