package io.leveret.node.journal;

import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retains the newest {@link #MAX_RETAINED_FILES} corrupt journal files for inspection, instead of reusing them. */
final class CorruptFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptFiles.class);
    private static final String PREFIX = "damaged-";
    private static final int MAX_RETAINED_FILES = 4;

    private CorruptFiles() {}

    /** Renames a corrupt file whose live records have been copied out, so that recovery ignores it. */
    static void quarantine(FileStorage storage, LogFile file) throws IOException {
        file.renameTo(PREFIX + file.name());
        LOG.warn("keeping the corrupt journal file {} for inspection; the node no longer needs it", file.name());
        List<String> retained =
                storage.list().stream().filter(name -> name.startsWith(PREFIX)).toList();
        for (String oldest : retained.subList(0, Math.max(0, retained.size() - MAX_RETAINED_FILES))) {
            storage.open(oldest).delete();
        }
    }
}
