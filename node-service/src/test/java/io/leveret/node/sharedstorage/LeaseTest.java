package io.leveret.node.sharedstorage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lease of an owner, step by step and without threads. */
class LeaseTest {
    private static final StandbySettings SETTINGS =
            new StandbySettings(Duration.ofSeconds(5), Duration.ofSeconds(2), "owner");

    @TempDir
    private Path directory;

    private final HandClock clock = new HandClock();
    private final List<String> fatal = new ArrayList<>();
    private LeaseFiles files;
    private Lease lease;

    @BeforeEach
    void begin() throws IOException {
        files = new LeaseFiles(directory);
        lease = begin(1);
    }

    private Lease begin(long epoch) throws IOException {
        return Lease.tryAcquire(
                files, epoch, SETTINGS, new Lease.Environment(clock, (what, cause) -> fatal.add(cause.getMessage())));
    }

    @Test
    void onlyOneProcessBeginsAnEpoch() throws IOException {
        assertThat(begin(1)).isNull();
        assertThat(begin(2)).isNotNull();
        assertThat(files.newestEpoch()).isEqualTo(2);
    }

    @Test
    void anOwnerThatRenewsMayWriteForAnyTime() throws IOException {
        for (int second = 0; second < 60; second++) {
            lease.renew();
            lease.checkDurable();
            clock.advance(1);
        }

        assertThat(fatal).isEmpty();
        assertThat(LeaseRecord.parse(files.read(1)).renewals()).isEqualTo(59);
    }

    @Test
    void anOwnerThatWakesUpAfterItsLeaseHaltsBeforeItWrites() throws IOException {
        lease.renew();
        clock.advance(4);
        lease.checkWrite();
        clock.advance(1);

        assertThatThrownBy(lease::checkWrite).isInstanceOf(IOException.class);
        assertThat(fatal).hasSize(1).first().asString().contains("expired before it could be renewed");
    }

    @Test
    void aRenewalThatComesTooLateDoesNotCount() throws IOException {
        lease.renew();
        String before = files.read(1);
        clock.advance(6);
        lease.renew();

        assertThat(fatal).hasSize(1);
        assertThatThrownBy(lease::checkDurable).isInstanceOf(IOException.class);
        assertThat(LeaseRecord.parse(before).isHeld()).isTrue();
    }

    /** The clock of a paused virtual machine can stop. */
    @Test
    void anOwnerWhoseClockStoppedConfirmsNothingWhenAnotherHasTheData() throws IOException {
        lease.renew();
        assertThat(begin(2)).isNotNull();

        lease.checkWrite();
        assertThatThrownBy(lease::checkDurable).isInstanceOf(IOException.class);
        assertThat(fatal).hasSize(1).first().asString().contains("another process has taken it over");
    }

    @Test
    void afterAPlannedEndTheLeaseIsFreeAndNothingIsWritten() throws IOException {
        lease.renew();
        lease.close();

        assertThat(LeaseRecord.parse(files.read(1)).isHeld()).isFalse();
        assertThatThrownBy(lease::checkWrite).isInstanceOf(IOException.class);
        assertThat(fatal).isEmpty();
    }

    @Test
    void anOwnerThatCannotLookForItsSuccessorConfirmsNothing() throws IOException {
        lease.renew();
        Path next = directory.resolve("lease-00000002");
        Files.createSymbolicLink(next, next); // every look at it fails, also for root

        assertThatThrownBy(lease::checkDurable).isInstanceOf(IOException.class).hasMessageContaining("lease-00000002");
        clock.advance(4);
        lease.renew();
        clock.advance(1);
        assertThatThrownBy(lease::checkWrite).hasMessageContaining("expired before it could be renewed");
    }
}
