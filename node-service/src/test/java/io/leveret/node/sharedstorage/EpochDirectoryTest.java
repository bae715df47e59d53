package io.leveret.node.sharedstorage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.runtime.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data passes from one owner to the next. */
class EpochDirectoryTest {
    private static final StandbySettings SETTINGS =
            new StandbySettings(Duration.ofSeconds(5), Duration.ofSeconds(2), "owner");

    @TempDir
    private Path data;

    private final HandClock clock = new HandClock();

    private Lease begin(long epoch) throws IOException {
        return Lease.tryAcquire(
                new LeaseFiles(data), epoch, SETTINGS, new Lease.Environment(clock, (what, cause) -> {}));
    }

    private Path make(long epoch) throws IOException {
        return new EpochDirectory(data, begin(epoch)).create();
    }

    private static void fill(Path directory, String content) throws IOException {
        Files.writeString(directory.resolve("identity"), content);
        Files.createDirectories(directory.resolve("metadata/group/sm"));
        Files.writeString(directory.resolve("metadata/group/sm/snapshot"), content);
        Files.createDirectories(directory.resolve("journal"));
        Files.writeString(directory.resolve("journal/log-0000000000000001"), content);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void theNextOwnerHasAllDataAndTheEarlierDirectoryGoes() throws IOException {
        fill(make(1), "first");

        Path second = make(2);

        assertThat(second.resolve("identity")).hasContent("first");
        assertThat(second.resolve("metadata/group/sm/snapshot")).hasContent("first");
        assertThat(second.resolve("journal/log-0000000000000001")).hasContent("first");
        assertThat(names()).containsExactly("epoch-00000002", "lease-00000001", "lease-00000002", "lock");
    }

    @Test
    void metadataThatAnEarlierOwnerStillWritesIsNotThatOfTheNext() throws IOException {
        Path first = make(1);
        fill(first, "first");
        try (var open = Files.newOutputStream(first.resolve("metadata/group/sm/snapshot"))) {
            open.write("first".getBytes());
            open.flush();
            Path second = make(2);
            open.write(" late".getBytes());

            assertThat(second.resolve("metadata/group/sm/snapshot")).hasContent("first");
        }
    }

    @Test
    void anOwnerThatDiedWhileItTookOverIsSkipped() throws IOException {
        fill(make(1), "first");
        begin(2);
        Files.createDirectories(data.resolve("epoch-00000002.new/journal"));

        assertThat(make(3).resolve("identity")).hasContent("first");
        assertThat(names()).noneMatch(each -> each.startsWith("epoch-00000002"));
    }

    @Test
    void theDataOfANodeWithoutAStandbyIsTakenOverWhenItHasStopped() throws IOException {
        fill(data, "alone");
        DirectoryLock running = DirectoryLock.acquire(data);
        assertThatThrownBy(() -> make(1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("locked by another node");
        running.close();

        Path second = make(2);

        assertThat(second.resolve("identity")).hasContent("alone");
        assertThat(names()).containsExactly("epoch-00000002", "lease-00000001", "lease-00000002", "lock");
        assertThat(Standby.isSharedDirectory(data)).isTrue();
    }

    @Test
    void aDirectoryThatIsNotMountedIsNotTakenForANewNode() {
        Standby standby = new Standby(data.resolve("missing"), SETTINGS, clock, (what, cause) -> {});

        assertThatThrownBy(() -> standby.awaitOwnership(() -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not exist");
        assertThat(data.resolve("missing")).doesNotExist();
    }

    @Test
    void aWaitingProcessChangesNothingAndCanBeStopped() throws Exception {
        fill(make(1), "first");
        List<String> before = names();
        Standby standby = new Standby(data, SETTINGS, clock, (what, cause) -> {});
        CompletableFuture<Void> wait = CompletableFuture.runAsync(() -> {
            try {
                standby.awaitOwnership(() -> {});
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });

        standby.stop();

        assertThat(wait).failsWithin(60, TimeUnit.SECONDS).withThrowableThat().withMessageContaining("stopped while");
        assertThat(names()).isEqualTo(before);
    }

    @Test
    void aJournalThatCannotBeReadIsNotTakenForAMissingOne() throws IOException {
        Path first = make(1);
        fill(first, "first");
        Path journal = first.resolve("journal");
        Files.move(journal, first.resolve("elsewhere"));
        Files.createSymbolicLink(journal, journal); // every look at it fails, also for root

        assertThatThrownBy(() -> make(2)).isInstanceOf(IOException.class).hasMessageContaining("journal");
        assertThat(first.resolve("elsewhere/log-0000000000000001")).hasContent("first");
    }
}
