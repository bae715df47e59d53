package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonIndenterTest {
    @Test
    void onlyWhitespaceChanges() {
        assertThat(JsonIndenter.indent("{\"a\":1.10, \"a\":[ ],\"b\":[{\"c, {\":\"\\\" ]\"},1e400]}", false))
                .isEqualTo("""
                        {
                          "a": 1.10,
                          "a": [],
                          "b": [
                            {
                              "c, {": "\\" ]"
                            },
                            1e400
                          ]
                        }""");
    }

    @Test
    void aTruncatedDocumentIsIndentedAsFarAsItGoes() {
        assertThat(JsonIndenter.indent("{\"a\":1,\"b\":\"x\\", true)).isEqualTo("{\n  \"a\": 1,\n  \"b\": \"x\\");
    }

    @Test
    void otherTextAndDeepDocumentsStayAsTheyAre() {
        for (String text : List.of("", "12", "[INFO] a, b", "{a: 1}", "[".repeat(2_000) + "]".repeat(2_000))) {
            assertThat(JsonIndenter.indent(text, false)).isEqualTo(text);
            assertThat(JsonIndenter.indent(text, true)).isEqualTo(text);
        }
    }
}
