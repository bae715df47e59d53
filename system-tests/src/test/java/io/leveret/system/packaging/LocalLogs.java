package io.leveret.system.packaging;

import io.leveret.testing.ErrorLines;
import io.leveret.testing.LogFile;
import java.nio.file.Path;
import java.util.List;

/** The logs of a cluster that {@code bin/leveret} runs. */
final class LocalLogs {
    private LocalLogs() {}

    static void watch(Path data) {
        for (String process : List.of("rabbit1", "rabbit2", "rabbit3", "admin")) {
            ErrorLines.watch(new LogFile(data.resolve(process).resolve("node.log")));
        }
    }
}
