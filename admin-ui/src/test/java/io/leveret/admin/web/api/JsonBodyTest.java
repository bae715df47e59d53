package io.leveret.admin.web.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.api.ClusterOperations;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

class JsonBodyTest {
    private static final JsonMapper STRICT = JsonMapper.builder().build();
    private static final String CHARACTERS = "ab.-\\\"'/*,:{}[]\n\t\r\b\u0001 uä€\u2028😀";

    @Test
    void validJsonIsReadAsAStrictParserReadsIt() {
        for (int seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            byte[] json = JsonMapper.builder()
                    .configure(SerializationFeature.INDENT_OUTPUT, random.nextBoolean())
                    .configure(JsonWriteFeature.ESCAPE_NON_ASCII, random.nextBoolean())
                    .configure(JsonWriteFeature.ESCAPE_FORWARD_SLASHES, random.nextBoolean())
                    .build()
                    .writeValueAsBytes(object(random, 4));
            assertThat(JsonBody.of(json).fields()).as("seed " + seed).isEqualTo(STRICT.readValue(json, Object.class));
        }
    }

    @Test
    void aRequiredFieldMustNotBeNull() {
        byte[] body = "{\"name\":null}".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> JsonBody.of(body).requireFieldsOf(ClusterOperations.SET_NAME))
                .isInstanceOf(ApiException.class);
        assertThat(JsonBody.of(body).text("name", "other")).isEqualTo("other");
    }

    private static Map<String, Object> object(Random random, int depth) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int size = random.nextInt(5); size > 0; size--) {
            object.put(text(random), value(random, depth));
        }
        return object;
    }

    private static Object value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 7 : 9)) {
            case 0 -> null;
            case 1 -> random.nextBoolean();
            case 2 -> random.nextInt();
            case 3 -> random.nextLong();
            case 4 -> new BigInteger(100, random);
            case 5 -> random.nextGaussian() * Math.pow(10, random.nextInt(40) - 20);
            case 6 -> text(random);
            case 7 -> object(random, depth - 1);
            default -> {
                List<Object> list = new ArrayList<>();
                for (int size = random.nextInt(5); size > 0; size--) {
                    list.add(value(random, depth - 1));
                }
                yield list;
            }
        };
    }

    private static String text(Random random) {
        int[] characters = CHARACTERS.codePoints().toArray();
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(12); length > 0; length--) {
            text.appendCodePoint(characters[random.nextInt(characters.length)]);
        }
        return text.toString();
    }
}
