package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * The packaged node and admin of a checkout, made ready for fast starts, because starts take most of the time of these
 * tests. Each is unpacked once, and the node of this checkout gets its archive of classes. Thread-safe.
 */
public final class Programs {
    private static final Map<Path, Object> LOCKS = new ConcurrentHashMap<>();

    private Programs() {}

    /** The jar for {@code bin/run-node}, which finds the archive beside it. */
    public static String node(Path checkout) throws IOException {
        return prepared(checkout, "node-service");
    }

    /** The jar for {@code bin/run-admin}. */
    static String admin(Path checkout) throws IOException {
        // Nodes start next, and writing an archive uses only one core. If this fails, their own call reports it.
        new Thread(new FutureTask<>(() -> node(checkout)), "prepare-node").start();
        return prepared(checkout, "admin-ui");
    }

    private static String prepared(Path checkout, String module) throws IOException {
        Path packaged = packaged(checkout, module);
        boolean isAdmin = module.equals("admin-ui");
        // An archive takes as long as ten starts save. Neither the short tests nor an earlier release start so often,
        // and the admin only in the longest tier.
        boolean hasArchive = checkout.equals(BrokerCluster.HOME)
                && (isAdmin ? Boolean.getBoolean("admin.cds") : !"short".equals(System.getProperty("selection")));
        String prepare = isAdmin ? "bin/prepare-admin" : "bin/prepare-node";
        Path directory = packaged.resolveSibling(hasArchive ? "prepared" : "unpacked");
        Path jar = directory.resolve(module + ".jar");
        synchronized (LOCKS.computeIfAbsent(directory, key -> new Object())) {
            Path done = directory.resolve("done");
            if (!Files.exists(done)
                    || Files.getLastModifiedTime(done).compareTo(Files.getLastModifiedTime(packaged)) < 0) {
                String output = hasArchive
                        ? run(checkout.resolve(prepare).toString(), packaged.toString(), directory.toString())
                        : unpack(packaged, jar);
                assertThat(hasArchive ? directory.resolve(module + ".stamp") : jar)
                        .as(output)
                        .exists();
                if (checkout.equals(BrokerCluster.HOME) && !isAdmin) {
                    // Otherwise the first command writes the CLI's archive, which a test's timeout does not allow for.
                    run(checkout.resolve("bin/leveretctl").toString(), "--prepare");
                }
                Files.writeString(done, output);
            }
        }
        return jar.toString();
    }

    private static String unpack(Path packaged, Path jar) throws IOException {
        return run(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-Djarmode=tools",
                "-jar",
                packaged.toString(),
                "extract",
                "--force",
                "--application-filename",
                jar.getFileName().toString(),
                "--destination",
                jar.getParent().toString());
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    public static Path packaged(Path checkout, String module) throws IOException {
        try (Stream<Path> files = Files.list(checkout.resolve(module).resolve("target"))) {
            return files.filter(each -> each.getFileName().toString().matches(module + "-.*\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(module + " is not packaged: run mvn package"));
        }
    }
}
