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
    public void taken(SourceMessage message) {
        taken.add(message);
    }

    @Override
    public void stuck(long tag, String reason) {
        failures.add(reason);
    }

    @Override
    public void starved(boolean isStarved) {}

    @Override
    public void later(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void ended(String reason) {
        failures.add(reason);
    }

    /** It has memory for one message at a time. */
    private DeliveryReceiver intake(Path folder) {
        return new DeliveryReceiver(this, new MessagePool(() -> 8 * BODY_BYTES), new Spool(folder));
    }

    private static Delivery delivery(long tag) {
        return new Delivery(tag, false, "x", "key", BODY_BYTES, true);
    }

    private static byte[] body(long tag) {
        byte[] body = new byte[BODY_BYTES];
        Arrays.fill(body, (byte) tag);
        return body;
    }

    private void deliver(DeliveryReceiver intake, long tag) {
        BodySink sink = intake.receive(delivery(tag), new byte[2]);
        sink.write(body(tag), 0, 1);
        sink.write(body(tag), 1, BODY_BYTES - 1);
        sink.complete();
        runTasks();
    }

    private void acknowledge(DeliveryReceiver intake, long tag) {
        intake.acknowledge(tag, true);
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void spooledMessagesComeWholeAndInOrderAsMemoryIsFreed() {
        DeliveryReceiver intake = intake(data);
        for (long tag = 1; tag <= 4; tag++) {
            deliver(intake, tag);
        }
        assertThat(intake.spooled()).isEqualTo(3);

        acknowledge(intake, 1);
        acknowledge(intake, 2);
        intake.close();

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L, 2L, 3L);
        assertThat(taken).allSatisfy(each -> assertThat(each.message().body()).isEqualTo(body(each.tag())));
        assertThat(data.resolve("spool")).isEmptyDirectory();
    }

    @Test
    void withoutDiskSpaceADeliveryWaitsForMemory() {
        // A directory that does not exist has no free space.
        DeliveryReceiver intake = intake(data.resolve("missing"));
        deliver(intake, 1);
        assertThat(intake.receive(delivery(2), new byte[2])).isNull();

        acknowledge(intake, 1);
        deliver(intake, 2);

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L, 2L);
    }

    /** The ack of a later message would cover the missing one. */
    @Test
    void afterADiskErrorNoLaterMessageIsHandedOver() throws Exception {
        Files.createFile(data.resolve("spool"));
        DeliveryReceiver intake = intake(data);
        deliver(intake, 1);
        deliver(intake, 2);
        acknowledge(intake, 1);
        deliver(intake, 3);

        assertThat(taken).extracting(SourceMessage::tag).containsExactly(1L);
        assertThat(failures).singleElement().asString().contains("cannot buffer a message");
    }
}
