package io.leveret.ctl.verb.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

/** Tests the commands that set the thresholds of alarms. */
class ThresholdVerbsTest extends CtlTest {

    @Test
    void thresholdsCanBeFractionsOrSizes() {
        answers.put("PUT /node/memory-limit", "204");
        answers.put("PUT /node/disk-limit", "204");
        assertThat(run("set_vm_memory_high_watermark", "0.5"))
                .isEqualTo(new Run(0, "Setting memory threshold on rabbit1@localhost to 0.5 ...\n", ""));
        assertThat(run("set_vm_memory_high_watermark", "absolute", "1GB").out())
                .isEqualTo("Setting memory threshold on rabbit1@localhost to 1GB bytes ...\n");
        assertThat(requests).contains("PUT /node/memory-limit {\"bytes\":1000000000}");
        Run five = run("set_vm_memory_high_watermark", "5");
        assertThat(five.status()).isEqualTo(65);
        assertThat(five.err()).contains("The threshold should be a fraction between 0.0 and 1.0");
        assertThat(run("set_disk_free_limit", "50MB").out())
                .isEqualTo("Setting disk free limit on rabbit1@localhost to 50MB bytes ...\n");
        assertThat(run("set_disk_free_limit", "bogus").status()).isEqualTo(65);
    }
}
