package io.leveret.admin.web.form;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.web.text.Json;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormPairsTest {
    private static String read(String text) {
        return Json.serialize(FormPairs.of(Map.of("headers", text), "headers"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "a = -5, b=true, c = x y,; {\"a\":-5,\"b\":true,\"c\":\"x y\"}",
                "a = \"5\", b = \"x, y\" , c =; {\"a\":\"5\",\"b\":\"x, y\",\"c\":\"\"}",
                "zip = 01067, token = YQ==; {\"zip\":\"01067\",\"token\":\"YQ==\"}",
                "{\"CC\": [\"a\"]}; {\"CC\":[\"a\"]}"
            })
    void valuesKeepWhatWasTyped(String text, String json) {
        assertThat(read(text)).isEqualTo(json);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"a = x, y; “y”", "a = 1, = 2; “= 2”", "a = \"x; double quotes", "a=1, a=2; twice", "{a}; column 2"
            })
    void nothingIsDropped(String text, String told) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidFormFieldException.class)
                .hasMessageContaining(told);
    }
}
