package io.leveret.ctl.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * The scripts and jars of a checkout or an unpacked archive. The processes run copies of the jars, so that a later build does not
 * replace their files. One thread.
 *
 * @param lib the folder of the copies
 */
record Programs(Path home, Path lib) {
    Path script(String name) {
        return home.resolve("bin").resolve(name);
    }

    Path node() {
        return lib.resolve("node-service.jar");
    }

    Path admin() {
        return lib.resolve("admin-ui.jar");
    }

    /** @param isInUse whether a process runs, which may still need the copy of an earlier build */
    void install(boolean isInUse, PrintStream out) throws IOException {
        Files.createDirectories(lib);
        Path copy =
                Files.copy(packaged("admin-ui"), lib.resolve("admin-ui.jar.new"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(copy, admin(), StandardCopyOption.ATOMIC_MOVE);

        Path jar = packaged("node-service");
        Path folder = lib.resolve("node-" + checksum(jar));
        Path target = lib.relativize(folder).resolve(node().getFileName());
        if (!Files.isSymbolicLink(node()) || !Files.readSymbolicLink(node()).equals(target)) {
            out.println("preparing this build for fast starts, which takes about half a minute …");
            ProcessBuilder prepare =
                    new ProcessBuilder(script("prepare-node").toString(), jar.toString(), folder.toString());
            if (prepare.inheritIO().start().onExit().join().exitValue() != 0) {
                throw new LocalFailure(jar + " cannot be unpacked into " + folder);
            }
            Files.deleteIfExists(node());
            Files.createSymbolicLink(node(), target);
        }
        for (Path each : isInUse ? List.<Path>of() : ClusterFolder.entries(lib)) {
            if (Files.isDirectory(each) && each.getFileName().toString().startsWith("node-") && !each.equals(folder)) {
                ClusterFolder.deleteTree(each);
            }
        }
    }

    private Path packaged(String module) throws IOException {
        return ClusterFolder.entries(home.resolve(module).resolve("target")).stream()
                .filter(each -> each.getFileName().toString().matches(module + "-.*\\.jar"))
                .findFirst()
                .orElse(home.resolve(module + ".jar"));
    }

    /** An archive of classes holds for one jar and one build of Java. */
    private static long checksum(Path jar) throws IOException {
        CRC32 sum = new CRC32();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(jar), sum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        sum.update((System.getProperty("java.home") + Runtime.version()).getBytes(StandardCharsets.UTF_8));
        return sum.getValue();
    }
}
