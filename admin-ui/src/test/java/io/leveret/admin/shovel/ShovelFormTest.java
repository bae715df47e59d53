package io.leveret.admin.shovel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShovelFormTest {
    private final ShovelForm form = new ShovelForm(
            "/",
            "s",
            Map.of(
                    "src-uri",
                    List.of("amqp://u:secret@a", "amqp://u:secret@b"),
                    "src-queue",
                    "q",
                    "dest-uri",
                    "amqp://",
                    "dest-exchange",
                    "",
                    "prefetch-count",
                    10,
                    "dest-add-forward-headers",
                    true));

    private Map<String, String> fields() {
        Map<String, String> fields = new HashMap<>();
        List.of("src-uri", "src-queue", "dest-uri", "dest-exchange", "src-prefetch-count")
                .forEach(key -> fields.put(key, form.field(key)));
        return fields;
    }

    @Test
    void anEditKeepsPasswordsAndOtherKeysWithoutShowingThem() {
        Map<String, String> fields = fields();
        assertThat(fields).containsEntry("src-prefetch-count", "10").asString().doesNotContain("secret");
        fields.putAll(Map.of("src-prefetch-count", "20", "src-delete-after", "queue-length", "dest-exchange-key", "k"));

        Map<String, Object> expected = new HashMap<>(form.stored());
        expected.remove("prefetch-count");
        expected.putAll(
                Map.of("src-prefetch-count", 20L, "src-delete-after", "queue-length", "dest-exchange-key", "k"));
        assertThat(form.merge(fields)).isEqualTo(expected);
    }

    @Test
    void aStoredPasswordIsNotSentToAnotherHost() {
        Map<String, String> fields = fields();
        fields.put("src-uri", form.field("src-uri").replace("@b", "@c"));
        assertThatThrownBy(() -> form.merge(fields)).hasMessageContaining("needs its password again");
    }
}
