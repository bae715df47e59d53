package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordRedactorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "amqp://u:secret@host/v           | amqp://u:(not stored)@host/v",
                "amqps://u:s/e:c@r?et@host        | amqps://u:(not stored)@host",
                "amqp://:secret@host              | amqp://:(not stored)@host",
                "amqp://a:secret@h amqp://b:secret@h | amqp://a:(not stored)@h amqp://b:(not stored)@h",
                "amqps://h?keyfile=k&password=secret&x=1 | amqps://h?keyfile=k&password=(not stored)&x=1",
                "amqp://host:5672/v               | amqp://host:5672/v",
                "a@b and c:d                      | a@b and c:d"
            })
    void aPasswordInAUriIsHidden(String text, String shown) {
        assertThat(PasswordRedactor.redact(text)).isEqualTo(shown);
    }

    @Test
    void aPasswordIsHiddenAnywhereInAnObject() {
        String json = "{\"value\":{\"uri\":[\"amqp://u:sec\\\"ret@h\"],\"src-uri\":\"amqp://u:secret@h\",\"n\":1},"
                + "\"password_hash\":\"secret\"}";
        assertThat(PasswordRedactor.redactJson(json))
                .doesNotContain("secret")
                .doesNotContain("ret@")
                .contains("\"n\":1", "\"src-uri\":\"amqp://u:(not stored)@h\"");
    }
}
