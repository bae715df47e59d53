package io.leveret.system.standby;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Keeps the files of one epoch, under names of its own, when their owner loses them. Then it tells which of them were
 * written to after that: by the earlier owner, or by the next.
 */
final class Witness {
    private final Map<Path, Path> kept = new LinkedHashMap<>();

    /** @param directory a new one for the names, on the same disk */
    Witness(Path epoch, Path directory) throws IOException {
        Files.createDirectories(directory);
        try (Stream<Path> files = Files.walk(epoch)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                Path name = directory.resolve(String.valueOf(kept.size()));
                try {
                    Files.createLink(name, each);
                    kept.put(epoch.relativize(each), name);
                } catch (NoSuchFileException e) {
                    // Its owner has renamed or deleted it meanwhile.
                    continue;
                }
            }
        }
    }

    /** The files with a write after this time, in milliseconds since 1970. Forgets all files. */
    List<String> writtenAfter(long time) throws IOException {
        List<String> written = new ArrayList<>();
        for (Map.Entry<Path, Path> each : kept.entrySet()) {
            long last = Files.getLastModifiedTime(each.getValue()).toMillis();
            if (last > time) {
                written.add(each.getKey() + " was written " + (last - time) + " ms after the next epoch had begun");
            }
            Files.delete(each.getValue());
        }
        return written;
    }

    int files() {
        return kept.size();
    }
}
