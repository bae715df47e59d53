package io.leveret.node.conservation;

import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.cluster.replication.context.ReplicationSettings;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The internal limits of a seed. None of them may change what happens to a message. */
record Limits(BatchLimits batches, long poolBytes, long residentBytes) {
    static final Limits DEFAULT = new Limits(BatchLimits.DEFAULT, 64 << 20, 64 << 20);

    static Limits draw(Dice dice) {
        return dice.oneIn(6)
                ? DEFAULT
                : new Limits(
                        drawBatches(dice), dice.pick(1, 64 << 10, 1 << 20, 64 << 20), dice.pick(1, 64 << 10, 64 << 20));
    }

    /** Uses reflection, so that a new limit is covered as soon as it is added. */
    private static BatchLimits drawBatches(Dice dice) {
        try {
            List<Object> values = new ArrayList<>();
            for (RecordComponent limit : BatchLimits.class.getRecordComponents()) {
                values.add(dice.oneIn(3) ? limit.getAccessor().invoke(BatchLimits.DEFAULT) : dice.pick(1, 1, 2, 5, 16));
            }
            return (BatchLimits) BatchLimits.class.getConstructors()[0].newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isDefault() {
        return equals(DEFAULT);
    }

    /** Returns the default settings with these limits. A failed replica stays failed, so that the test sees it. */
    ReplicationSettings toSettings() {
        ReplicationSettings defaults = ReplicationSettings.defaults();
        return new ReplicationSettings(
                defaults.mirrorDeadlineNanos(),
                defaults.mirrorLagNanos(),
                residentBytes,
                defaults.tickNanos(),
                TimeUnit.HOURS.toNanos(1),
                defaults.autoDeleteGraceNanos(),
                defaults.publishDeadlineNanos(),
                batches);
    }
}
