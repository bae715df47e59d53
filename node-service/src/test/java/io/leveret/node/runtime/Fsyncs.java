package io.leveret.node.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Watches the real fsyncs of this process, with the flight recorder. */
public final class Fsyncs {
    private Fsyncs() {}

    /** The paths that were fsynced during the action, in order. */
    public static List<String> during(Callable<?> action) throws Exception {
        Path dump = Files.createTempFile("fsyncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            action.call();
            recording.dump(dump);
            return paths(dump);
        } finally {
            Files.delete(dump);
        }
    }

    private static List<String> paths(Path dump) throws IOException {
        return RecordingFile.readAllEvents(dump).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(each -> String.valueOf(each.getString("path")))
                .toList();
    }
}
