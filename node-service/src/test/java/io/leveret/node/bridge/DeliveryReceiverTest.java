package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.amqp.client.BodySink;
import io.leveret.node.amqp.client.Delivery;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.runtime.MessagePool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeliveryReceiverTest implements Source.Listener {
    private static final int BODY_BYTES = 10_000;

    private final List<SourceMessage> taken = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @TempDir
    private Path data;

    @Override
    public void onMessage(SourceMessage message) {
        taken.add(message);
    }

    @Override
    public void onUndeliverable(long tag, String reason) {
        failures.add(reason);
    }

    @Override
    public void onStarvationChanged(boolean isStarved) {}

    @Override
    public void runLater(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void onFailure(String reason) {
        failures.add(reason);
    }

    /** It has memory for one message at a time. */
    private DeliveryReceiver intake(Path directory) {
        return new DeliveryReceiver(this, new MessagePool(() -> 8 * BODY_BYTES), new Spool(directory));
    }

    private static Delivery delivery(long tag) {
        return new Delivery(tag, false, "x", "key", BODY_BYTES, true);
    }

    private static byte[] body(long tag) {
        byte[] body = new byte[BODY_BYTES];
        Arrays.fill(body, (byte) tag);
        return body;
    }

    private void deliver(DeliveryReceiver deliveryReceiver, long tag) {
        BodySink sink = deliveryReceiver.receive(delivery(tag), new byte[2]);
        sink.write(body(tag), 0, 1);
        sink.write(body(tag), 1, BODY_BYTES - 1);
        sink.complete();
        runTasks();
    }

    private void acknowledge(DeliveryReceiver deliveryReceiver, long tag) {
        deliveryReceiver.acknowledge(tag, true);
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void spooledMessagesComeWholeAndInOrderAsMemoryIsFreed() {
        DeliveryReceiver deliveryReceiver = intake(data);
        for (long tag = 1; tag <= 4; tag++) {
            deliver(deliveryReceiver, tag);
        }
        assertThat(deliveryReceiver.spooledCount()).isEqualTo(3);

        acknowledge(deliveryReceiver, 1);
        acknowledge(deliveryReceiver, 2);
        deliveryReceiver.close();

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L, 2L, 3L);
        assertThat(taken).allSatisfy(each -> assertThat(each.message().body()).isEqualTo(body(each.tag())));
        assertThat(data.resolve("spool")).isEmptyDirectory();
    }

    @Test
    void withoutDiskSpaceADeliveryWaitsForMemory() {
        // A directory that does not exist has no free space.
        DeliveryReceiver deliveryReceiver = intake(data.resolve("missing"));
        deliver(deliveryReceiver, 1);
        assertThat(deliveryReceiver.receive(delivery(2), new byte[2])).isNull();

        acknowledge(deliveryReceiver, 1);
        deliver(deliveryReceiver, 2);

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L, 2L);
    }

    /** The ack of a later message would cover the missing one. */
    @Test
    void afterADiskErrorNoLaterMessageIsHandedOver() throws Exception {
        Files.createFile(data.resolve("spool"));
        DeliveryReceiver deliveryReceiver = intake(data);
        deliver(deliveryReceiver, 1);
        deliver(deliveryReceiver, 2);
        acknowledge(deliveryReceiver, 1);
        deliver(deliveryReceiver, 3);

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L);
        assertThat(failures).singleElement().asString().contains("cannot buffer a message");
    }
}
