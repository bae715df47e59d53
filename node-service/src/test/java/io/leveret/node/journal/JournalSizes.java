package io.leveret.node.journal;

import java.util.concurrent.TimeUnit;

/** Journal settings for tests. */
public final class JournalSizes {
    /** The defaults for a large disk and heap. */
    public static final JournalSettings STANDARD = JournalSettings.standard(Long.MAX_VALUE, Long.MAX_VALUE);

    public static final JournalSettings SMALL = new JournalSettings(
            64 << 10, 2, 64 << 10, 1 << 20, 256 << 10, 64L << 20, TimeUnit.MILLISECONDS.toNanos(10));

    private JournalSizes() {}
}
