package io.leveret.admin.web.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NameFilterTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);

    @Test
    void aListHasATimeLimit() {
        NameFilter filter = new NameFilter("^a", nanos::get);
        assertThat(filter.test("ab")).isTrue();
        nanos.addAndGet(NameFilter.TIME_LIMIT_NANOS);
        assertThat(filter.test("ba")).isFalse();
        nanos.addAndGet(1);
        assertThatThrownBy(() -> filter.test("ab"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the regular expression takes too long");
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLetterThatRe2CannotFoldIsAnOrdinaryFilter() {
        assertThat(new NameFilter("(?i)\u1c80")).accepts("x\u1c80").rejects("orders");
    }
}
