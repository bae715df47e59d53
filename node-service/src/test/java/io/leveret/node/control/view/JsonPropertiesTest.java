package io.leveret.node.control.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.control.http.ControlApiException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class JsonPropertiesTest {
    private static byte[] bytes(String json) {
        return JsonProperties.toBytes(JsonMapper.builder().build().readTree(json));
    }

    @Test
    void aPropertyOfAWrongTypeIsRefused() {
        for (String json : new String[] {
            "{\"content_type\":5}",
            "{\"message_id\":[\"a\"]}",
            "{\"headers\":\"x\"}",
            "{\"headers\":[1]}",
            "{\"delivery_mode\":\"2\"}",
            "{\"priority\":256}"
        }) {
            assertThatThrownBy(() -> bytes(json)).as(json).isInstanceOf(ControlApiException.class);
        }
    }

    @Test
    void propertiesKeepTheirValues() {
        assertThat(JsonProperties.toMap(bytes("{\"type\":\"t\",\"headers\":{\"a\":1},\"app_id\":null}")))
                .containsEntry("type", "t")
                .containsKey("headers")
                .doesNotContainKey("app_id");
        assertThat(JsonProperties.toMap(bytes("{\"headers\":[]}"))).isNotNull();
    }
}
