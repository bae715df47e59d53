package io.leveret.node.journal;

import java.io.IOException;
import java.util.Locale;

/** Recognises out-of-space errors. Unlike all other disk failures, they are treated as temporary. */
final class DiskFullErrors {
    private DiskFullErrors() {}

    /** Matches the OS error text, as the JDK has no exception type for this. bin/run-node forces English messages. */
    static boolean isDiskFull(IOException e) {
        String message = e.getMessage();
        if (message == null) {
            return false;
        }
        String lower = message.toLowerCase(Locale.ROOT);
        return lower.contains("no space left") || lower.contains("disk quota exceeded");
    }
}
