package io.leveret.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientNameTest {
    @Test
    void aNameIsOneBoundedLine() {
        assertThat(ClientName.sanitize("mailer-6 <é>")).isEqualTo("mailer-6 <é>");
        assertThat(ClientName.sanitize("a\nb\u001b[0m" + (char) 0x202e + (char) 0xd800))
                .isEqualTo("a?b?[0m??");
        assertThat(ClientName.sanitize("😀".repeat(100))).isEqualTo("😀".repeat(100));
        assertThat(ClientName.sanitize("😀".repeat(101))).isEqualTo("😀".repeat(99) + "…");
        assertThat(ClientName.sanitize(" ")).isNull();
    }
}
