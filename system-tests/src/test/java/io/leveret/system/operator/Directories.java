package io.leveret.system.operator;

import io.leveret.system.harness.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Reads data directories as plain bytes, so that no judgement on them depends on the code under test. */
final class Directories {
    private static final String PUBLISHER = "publisher";
    /** What {@code History.Publish.body} gives for the queues of {@link RoundQueues}. */
    private static final Pattern BODY = Pattern.compile(PUBLISHER + "[0-9.]+\\|[a-z]+\\.[0-9]+\\.[0-9]");

    private Directories() {}

    /** The bodies of all messages in the directory. A node may be writing to it. */
    static Set<String> bodies(Path directory) throws IOException {
        while (true) {
            try {
                Set<String> found = new HashSet<>();
                for (Path file : files(directory)) {
                    collect(Files.readString(file, StandardCharsets.ISO_8859_1), found);
                }
                return found;
            } catch (NoSuchFileException moved) {
                // Its messages may be in a file that was not listed.
                if (!Files.exists(directory)) {
                    throw moved;
                }
            }
        }
    }

    private static void collect(String bytes, Set<String> found) {
        Matcher body = BODY.matcher(bytes);
        for (int at = bytes.indexOf(PUBLISHER); at >= 0; at = bytes.indexOf(PUBLISHER, at + 1)) {
            if (body.region(at, bytes.length()).lookingAt()) {
                found.add(body.group());
            }
        }
    }

    /** The checksum of each file, by its path in the directory. */
    static Map<Path, Long> checksums(Path directory) throws IOException {
        Map<Path, Long> sums = new TreeMap<>();
        for (Path file : files(directory)) {
            CRC32C sum = new CRC32C();
            sum.update(Files.readAllBytes(file));
            sums.put(directory.relativize(file), sum.getValue());
        }
        return sums;
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    static void copy(Path from, Path to) throws IOException, InterruptedException {
        Lab.run("cp", "-a", "--sparse=always", from.toString(), to.toString());
    }

    static void delete(Path directory) throws IOException, InterruptedException {
        Lab.run("rm", "-r", directory.toString());
    }
}
