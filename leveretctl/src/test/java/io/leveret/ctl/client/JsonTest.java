package io.leveret.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JsonTest {
    private final Json json = new Json();

    @Test
    void treesAndTextsAreThoseOfTheMapper() {
        String text = "{\"a\":[1,-5000000000,99999999999999999999,0.5,1e30,true,null,{},[]],\"\":\"größe\\n😀\"}";
        JsonNode tree = JsonMapper.shared().readTree(text);

        assertThat(json.readTree(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(tree);
        assertThat(json.writeValueAsString(tree)).isEqualTo(tree.toString());
        assertThat(json.valueToTree(json.treeToValue(tree, Map.class))).isEqualTo(tree);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1", "{\"a\":", "{\"a\":1", "{} {}"})
    void aTextThatIsCutOffOrGoesOnIsRefused(String text) {
        assertThatThrownBy(() -> json.readTree(text.getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(JacksonException.class);
    }
}
