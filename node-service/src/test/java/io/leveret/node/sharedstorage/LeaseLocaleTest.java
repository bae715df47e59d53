package io.leveret.node.sharedstorage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class LeaseLocaleTest {
    @Test
    void storedNumbersHaveAsciiDigitsInEveryLocale() {
        Locale original = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            assertThat(EpochNames.format("lease-", 7)).isEqualTo("lease-00000007");
            assertThat(new LeaseRecord(true, 1, 2, "a").format()).isEqualTo("held 0000000000000001 00000002 a\n");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, original);
        }
    }
}
