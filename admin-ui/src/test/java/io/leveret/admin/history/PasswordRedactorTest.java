package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.web.text.Json;
import io.leveret.model.PasswordRedactor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        assertThat(PasswordRedactor.NOT_STORED.redact(text)).isEqualTo(shown);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "not JSON",
                "{\"z\":null,\"a\":[null,{},[]],\"has_password\":true}",
                "[1,1.0,0.1,1e30,1e999,9007199254740993,123456789012345678901234567890]"
            })
    void preservesValuesWithoutPasswords(String json) {
        assertThat(Json.redactPasswords(Json.parse(json)).toString())
                .isEqualTo(Json.parse(json).toString());
    }

    @Test
    void aPasswordIsHiddenAnywhereInAnObject() {
        String json = "{\"value\":{\"uri\":[\"amqp://u:sec\\\"ret@h\"],\"src-uri\":\"amqp://u:secret@h\",\"n\":1},"
                + "\"password_hash\":\"secret\"}";
        assertThat(Json.redactPasswords(Json.parse(json)).toString())
                .doesNotContain("secret")
                .doesNotContain("ret@")
                .contains("\"n\":1", "\"src-uri\":\"amqp://u:(not stored)@h\"");
    }
}
