package io.leveret.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LosslessUtf8Test {
    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "订单", "\uFFFD", "\uD83D\uDCA9"})
    void leavesValidUtf8Unchanged(String text) {
        assertThat(LosslessUtf8.decode(text.getBytes(UTF_8))).isEqualTo(text);
        assertThat(LosslessUtf8.encode(text)).isEqualTo(text.getBytes(UTF_8));
        assertThat(LosslessUtf8.toDisplayString(text)).isEqualTo(text);
    }

    @Test
    void roundTripsTruncatedOverlongAndSurrogateSequences() {
        byte[] alphabet = HexFormat.of().parseHex("002e809fa0b2bdbfc0c2e0edeff0f4ff");
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = new byte[random.nextInt(9)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = alphabet[random.nextInt(alphabet.length)];
            }
            String text = LosslessUtf8.decode(bytes);

            assertThat(LosslessUtf8.encode(text)).isEqualTo(bytes).hasSameSizeAs(text.getBytes(UTF_8));
            assertThat(LosslessUtf8.isBinary(text))
                    .isNotEqualTo(Arrays.equals(bytes, new String(bytes, UTF_8).getBytes(UTF_8)));
        }
    }

    @Test
    void keepsTheTopicSeparatorAfterATruncatedSequence() {
        assertThat(LosslessUtf8.decode(HexFormat.of().parseHex("61e8ae2e6263"), 1, 4))
                .isEqualTo("\uDCE8\uDCAE.b");
    }
}
