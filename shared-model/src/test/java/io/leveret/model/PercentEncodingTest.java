package io.leveret.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PercentEncodingTest {
    @Test
    void everyNameStaysOneSegment() {
        assertThat(PercentEncoding.path("/", "a b+c", "ä?#%", ".", "..", "a..b", ""))
                .isEqualTo("/%2F/a%20b%2Bc/%C3%A4%3F%23%25/%2E/%2E%2E/a..b/");
    }
}
