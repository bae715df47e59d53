package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalSettingsTest {
    /** Else the log fills the disk, and no log file can be released any more. */
    @ParameterizedTest
    @CsvSource({"400, 1", "2048, 4", "100000, 8"})
    void theLogTakesAnEighthOfASmallDisk(long mebibytes, int files) {
        assertThat(JournalSettings.standard(mebibytes << 20, Long.MAX_VALUE).maxLogFiles())
                .isEqualTo(files);
    }
}
