package io.leveret.model.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LenientJsonTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            value = {
                // unknown escapes keep their backslash
                "\"^(?!amq\\.).*\"     | ^(?!amq\\.).*",
                "'^(?!amq\\.).*'       | ^(?!amq\\.).*",
                "\"^job\\d+$\"         | ^job\\d+$",
                "\"^write\\-home\"     | ^write\\-home",
                "\"\\user\\u00\"       | \\user\\u00",
                "\"\\.\\\\.\"          | \\.\\.",
                // valid escapes have their standard meaning
                "\"^ha\\\\.\"          | ^ha\\.",
                "\"\\\\\\\\\"          | \\\\",
                "\"a\\u002eb\"         | a.b",
                "\"\\u00E4\\/\\\"'\"   | ä/\"'",
                "'it\\'s \"so\"'       | it's \"so\"",
                "\"it\\'s\"            | it's",
                "\"\\ud83d\\ude00\"    | 😀",
                "\"\\ud83d\\u0041\"    | \uFFFDA",
                "\"\\ude00\"           | \uFFFD",
            })
    void escapesInStrings(String json, String expected) throws NotJsonException {
        assertThat(LenientJson.read(json)).isEqualTo(expected);
    }

    @Test
    void controlCharactersInStringsAreKept() throws NotJsonException {
        assertThat(LenientJson.read("\"^a\tb\r\nc\\\t\\n\"")).isEqualTo("^a\tb\r\nc\\\t\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\": [1, {}], \"b\": \"//\"}",
                "\uFEFF{\"a\": [1, {}], \"b\": \"//\"}",
                "{\"a\": [1, {},], \"b\": \"//\",}",
                "{'a': [1, {}], 'b': '//'}",
                "/* all */ {\"a\": // first, 'b'\n [1, /* \" ] */ {}], \"b\": /**/ \"//\"} // end",
            })
    void commentsTrailingCommasAndSingleQuotesAreAccepted(String json) throws NotJsonException {
        assertThat(LenientJson.read(json.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(Map.of("a", List.of(1, Map.of()), "b", "//"));
    }

    @Test
    void theLastOfEqualNamesCounts() throws NotJsonException {
        assertThat(LenientJson.read("{\"a\":1,\"b\":0,'a':2}")).isEqualTo(Map.of("a", 2, "b", 0));
    }

    @Test
    void numbersHaveTheSmallestType() throws NotJsonException {
        assertThat(LenientJson.read(
                        "[0, -0, 2147483647, -2147483649, 9223372036854775808, 0.5, -1e2, 1E+2, true, null]"))
                .isEqualTo(Arrays.asList(
                        0,
                        0,
                        Integer.MAX_VALUE,
                        Integer.MIN_VALUE - 1L,
                        new BigInteger("9223372036854775808"),
                        0.5,
                        -100.0,
                        100.0,
                        true,
                        null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            value = {
                "{                      | line 1, column 2: unexpected end of the text, expected a name in quotes or '}'",
                "{\"a\" 1}              | line 1, column 6: unexpected '1', expected ':'",
                "{\"a\":1 \"b\":2}      | line 1, column 8: unexpected '\"', expected ',' or '}'",
                "{a:1}                  | line 1, column 2: unexpected 'a', expected a name in quotes or '}'",
                "[,]                    | line 1, column 2: unexpected ',', expected a value",
                "{\"a\":1,,}            | line 1, column 8: unexpected ',', expected a name in quotes or '}'",
                "{} {}                  | line 1, column 4: unexpected '{', expected the end of the text",
                "{\"ä😀\":“b”}          | line 1, column 7: unexpected '“', expected a value",
                "[1,\u00a02]            | line 1, column 4: unexpected U+00A0, expected a value",
                "{\"a\":NaN}            | line 1, column 6: unexpected 'NaN', expected a value; a text needs quotes",
                "-Infinity              | line 1, column 2: unexpected 'I', expected a digit",
                "1e999                  | line 1, column 1: a number that is too large",
                "01                     | line 1, column 2: unexpected '1', expected the end of the text",
                "[\"a                   | line 1, column 2: a string without its closing \"",
                "['a\\                  | line 1, column 2: a string without its closing '",
                "[1 /* 2]               | line 1, column 4: a comment without its closing */",
                "[1 / 2]                | line 1, column 4: unexpected '/', expected a comment after '/'",
            })
    void errorsHaveLineAndColumn(String json, String message) {
        assertThatThrownBy(() -> LenientJson.read(json))
                .isInstanceOf(NotJsonException.class)
                .hasMessage(message);
    }

    @Test
    void lineAndColumnAreCountedInCharacters() {
        assertThatThrownBy(() -> LenientJson.read("\uFEFF?"))
                .hasMessage("line 1, column 1: unexpected '?', expected a value");
        assertThatThrownBy(() -> LenientJson.read("{\"a\": \"\\.\\.\n\",\r\n  // no\n  \"b\": \"\\.\" ?}"))
                .hasMessage("line 4, column 13: unexpected '?', expected ',' or '}'");
        byte[] latin1 = "{\n\"vhost\": \"B\u00fcro\"}".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> LenientJson.read(latin1)).hasMessage("line 2, column 12: a byte that is not UTF-8");
    }

    @Test
    void aReplacementCharacterInTheTextIsValid() throws NotJsonException {
        assertThat(LenientJson.read("\"\uFFFD\"".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("\uFFFD");
    }

    @Test
    void deepNestingAndLongNumbersAreRefused() throws NotJsonException {
        int max = LenientJson.DEPTH_MAX;
        assertThat(LenientJson.read("[".repeat(max) + "]".repeat(max))).isInstanceOf(List.class);
        assertThatThrownBy(() -> LenientJson.read("[".repeat(1_000_000)))
                .hasMessage("line 1, column 69: objects and lists are nested more than 68 deep");
        assertThatThrownBy(() -> LenientJson.read("9".repeat(1_000_000)))
                .hasMessage("line 1, column 1: a number of more than 1000 characters");
    }

    @Test
    void anyTextIsEitherReadOrRefused() {
        String pieces = "{}[],:'\"\\/*ntu0019.-eE \n\uFEFFx";
        for (int seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder();
            for (int length = random.nextInt(30); length > 0; length--) {
                text.append(pieces.charAt(random.nextInt(pieces.length())));
            }
            try {
                LenientJson.read(text.toString());
            } catch (NotJsonException refused) {
                assertThat(refused).as("seed " + seed).hasMessageStartingWith("line ");
            }
        }
    }

    @Test
    void theValuesAreBoundedAndAPackedElementIsOne() throws Exception {
        byte[] text = "{'list': [[1, 2], [3, 4]]}".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> LenientJson.read(text, 7, null)).hasMessageContaining("more than 7 values");
        assertThat(LenientJson.read(text, 7, Object::toString)).isEqualTo(Map.of("list", List.of("[1, 2]", "[3, 4]")));
    }
}
