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
    static boolean isDiskFull(IOException e) {
        String message = e.getMessage();
        if (message == null) {
            return false;
        }
        String lowerCaseMessage = message.toLowerCase(Locale.ROOT);
        return lowerCaseMessage.contains("no space left") || lowerCaseMessage.contains("disk quota exceeded");
    }
}
