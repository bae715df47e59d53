package io.leveret.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slow client whose spool is full, fails or hangs. */
class SendBacklogTest {
    private static final int MIB = 1 << 20;
    private static final int FRAME_BYTES = 128 << 10;

    private final ManualExecutor loop = new ManualExecutor();
    private final ManualExecutor worker = new ManualExecutor();
    private final MessagePool pool = new MessagePool(() -> 8 * MIB);
    private final DeliveryMemory memory = new DeliveryMemory(pool);
    private final List<String> disconnects = new ArrayList<>();
    private final byte[] content = new byte[4 * MIB];
    private boolean isRejecting;

    @TempDir
    Path directory;

    private SendSpool spool(Path path, long freeBytes) {
        Executor rejecting = task -> {
            if (isRejecting) {
                throw new RejectedExecutionException();
            }
            worker.execute(task);
        };
        return new SendSpool(memory, path, rejecting, () -> freeBytes);
    }

    private SendBacklog blockingBacklog(SendSpool spool) {
        SendBacklog.Owner owner = new SendBacklog.Owner() {
            @Override
            public String name() {
                return "client";
            }

            @Override
            public ByteBuf allocate(int bytes) {
                return Unpooled.buffer(bytes);
            }

            @Override
            public void onFramesLoaded() {}

            @Override
            public void disconnect(String reason) {
                disconnects.add(reason);
            }
        };
        SendBacklog backlog = new SendBacklog(owner, loop, spool);
        new Random(1).nextBytes(content);
        for (int offset = 0; offset < content.length; offset += FRAME_BYTES) {
            backlog.add(Unpooled.copiedBuffer(content, offset, FRAME_BYTES));
        }
        memory.whenBacklogHasCapacity(() -> {});
        return backlog;
    }

    @Test
    void aClientThatBlocksOthersIsDisconnectedIfTheSpoolIsFull() {
        blockingBacklog(spool(directory, -1));
        loop.advanceMillis(4000);
        assertThat(disconnects).singleElement().asString().contains("no space");
    }

    @Test
    void aClientThatBlocksOthersIsDisconnectedIfTheSpoolHangs() {
        blockingBacklog(spool(directory, Long.MAX_VALUE));
        loop.advanceMillis(4000);
        assertThat(disconnects).singleElement().asString().contains("not responding");
    }

    @Test
    void aClientThatReadsGetsEverythingAfterFailedWrites() throws IOException {
        SendBacklog backlog = blockingBacklog(spool(Files.createFile(directory.resolve("file")), Long.MAX_VALUE));
        loop.advanceMillis(100);
        ByteBuf received = Unpooled.buffer();
        for (int i = 0; i < 100 && !backlog.isEmpty(); i++) {
            ByteBuf frames = backlog.poll(FRAME_BYTES);
            if (frames != null) {
                received.writeBytes(frames);
            }
            ManualExecutor.settle(worker, loop);
        }
        assertThat(disconnects).isEmpty();
        assertThat(received).isEqualTo(Unpooled.wrappedBuffer(content));
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void filesAreDeletedEvenIfTheWorkerRejectsTheTask() {
        SendBacklog backlog = blockingBacklog(spool(directory, Long.MAX_VALUE));
        loop.advanceMillis(100);
        worker.runNext();
        assertThat(directory).isNotEmptyDirectory();

        isRejecting = true;
        backlog.close(ByteBuf::release);
        ManualExecutor.settle(worker, loop);
        assertThat(directory).isEmptyDirectory();
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void closingTheSpoolDeletesItsFiles() throws IOException {
        SendSpool spool = spool(directory, Long.MAX_VALUE);
        blockingBacklog(spool);
        loop.advanceMillis(100);
        worker.runNext();
        spool.close();
        worker.runAll();
        assertThat(directory).isEmptyDirectory();
    }
}
