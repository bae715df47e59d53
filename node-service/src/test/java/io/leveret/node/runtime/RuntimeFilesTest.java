package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Atomic files, directory locks and the disk alarm. */
class RuntimeFilesTest {
    @TempDir
    Path directory;

    @Test
    void anAtomicFileHoldsItsLastContentAndLeavesNoOtherFile() throws Exception {
        AtomicFile file = new AtomicFile(directory.resolve("boot"));
        assertThat(file.read()).isEmpty();
        file.write(new byte[] {1, 2, 3});
        file.write(new byte[] {4});
        assertThat(new AtomicFile(directory.resolve("boot")).read()).contains(new byte[] {4});
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(directory.resolve("boot"));
        }
    }

    @Test
    void aTemporaryFileLeftByACrashIsIgnored() throws Exception {
        Files.write(directory.resolve("boot.tmp"), new byte[] {9, 9, 9, 9});
        AtomicFile file = new AtomicFile(directory.resolve("boot"));
        assertThat(file.read()).isEmpty();
        file.write(new byte[] {1});
        assertThat(file.read()).contains(new byte[] {1});
    }

    @Test
    void aDirectoryCanBeLockedOnlyOnceAtATime() throws Exception {
        Path data = directory.resolve("data/node");
        DirectoryLock lock = DirectoryLock.acquire(data);
        assertThatThrownBy(() -> DirectoryLock.acquire(data))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("locked by another node");
        lock.close();
        DirectoryLock.acquire(data).close();
    }

    @Test
    void theDiskAlarmStartsBelowTheLimitAndEndsATenthAboveIt() {
        long[] free = {1000};
        List<String> heard = new ArrayList<>();
        DiskSpaceMonitor watch = new DiskSpaceMonitor(() -> free[0], 500);
        watch.addListener((isLow, bytes) -> heard.add(isLow + " " + bytes));
        for (long now : new long[] {1000, 500, 499, 10, 520, 549, 550, 1000}) {
            free[0] = now;
            watch.check();
        }
        assertThat(heard).containsExactly("true 499", "false 550");
        watch.setLimitBytes(2000);
        watch.check();
        assertThat(watch.isLow()).isTrue();
    }

    @Test
    void theAlarmKeepsItsStateIfTheDiskCannotBeRead() {
        boolean[] isBroken = {false};
        DiskSpaceMonitor watch = new DiskSpaceMonitor(
                () -> {
                    if (isBroken[0]) {
                        throw new IOException("stale handle");
                    }
                    return 1;
                },
                500);
        watch.check();
        isBroken[0] = true;
        watch.check();
        assertThat(watch.isLow()).isTrue();
        assertThat(watch.freeBytes()).isOne();
    }

    @Test
    void theNamesOfNewDirectoriesAreDurable() throws Exception {
        assertThat(Fsyncs.during(() -> FileTree.createDirectories(directory.resolve("data/journal"))))
                .containsSubsequence(
                        directory.toString(), directory.resolve("data").toString());
    }
}
