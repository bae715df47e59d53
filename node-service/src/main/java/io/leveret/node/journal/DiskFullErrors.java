package io.leveret.node.journal;

import java.io.IOException;
import java.util.Locale;

/** Recognises failures for lack of disk space. They are temporary, unlike all other failures of a disk. */
final class DiskFullErrors {
    private DiskFullErrors() {}

    /**
     * The JDK has no exception type for a full disk, only the text of the operating system. bin/run-node sets the
     * locale to English.
     */
    static boolean is(IOException e) {
        String text = e.getMessage();
        if (text == null) {
            return false;
        }
        String lower = text.toLowerCase(Locale.ROOT);
        return lower.contains("no space left") || lower.contains("disk quota exceeded");
    }
}
