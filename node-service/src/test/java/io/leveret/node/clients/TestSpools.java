package io.leveret.node.clients;

import io.leveret.node.broker.queue.core.QueueFixtures;
import java.nio.file.Path;

/** Send spools for brokers without a data directory. */
public final class TestSpools {
    private TestSpools() {}

    /** A spool that is always full, so it never writes a file. */
    public static SendSpool withoutDisk() {
        return new SendSpool(QueueFixtures.deliveryMemory(), Path.of("unused"), Runnable::run, () -> 0);
    }
}
