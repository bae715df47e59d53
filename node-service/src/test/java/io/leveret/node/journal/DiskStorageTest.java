package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskStorageTest {
    @TempDir
    Path directory;

    /**
     * Other failures of a full disk are tried again. An fsync must not be: the second one may report success although
     * data are lost.
     */
    @Test
    void aFailedFsyncOfTheDirectoryIsReportedAsSuch() throws IOException {
        Path gone = directory.resolve("journal");
        try (DiskStorage storage = new DiskStorage(gone, 4)) {
            Files.delete(gone);
            assertThatThrownBy(storage::syncDirectory).isInstanceOf(FsyncFailedException.class);
        }
    }
}
