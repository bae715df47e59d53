package io.leveret.model.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SearchPatternTest {
    private static List<String> find(String term, String text) {
        SearchPattern pattern = new SearchPattern(term);
        List<SearchPattern.Match> matches = pattern.findAll(text, 3);
        assertThat(pattern.occursIn(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(!matches.isEmpty());
        return matches.stream()
                .map(match -> text.substring(match.start(), match.end()))
                .toList();
    }

    @Test
    void ignoresCaseAndSurroundingWhitespace() {
        assertThat(find("\u00a0a-1338 \n", "é😀 A-1338, a-1338")).containsExactly("A-1338", "a-1338");
        assertThat(find("οδός", "ΟΔΌΣ")).containsExactly("ΟΔΌΣ");
        assertThat(find("a", "aAaAa")).hasSize(3);
    }

    @Test
    void matchesJsonWhateverItsEscapesAndIndentation() {
        assertThat(find("ZÜRICH", "\"Z\\u00fcrich\" Zürich")).containsExactly("Z\\u00fcrich", "Zürich");
        assertThat(find("😀/", "x\\ud83d\\uDE00\\/")).containsExactly("\\ud83d\\uDE00\\/");
        assertThat(find("C:\\new", "C:\\\\new")).hasSize(1);
        assertThat(find("\"id\": 7", "{\"id\":7}")).containsExactly("\"id\":7");
        assertThat(find("1,2", "[1,\n  2]")).containsExactly("1,\n  2");
    }

    @Test
    void doesNotMatchOtherText() {
        assertThat(find("1 2", "12")).isEmpty();
        assertThat(find(" ", "12")).isEmpty();
        assertThat(find("Zurich", "Zürich")).isEmpty();
        assertThat(find("ü", "\\\\u00fc \\u00f")).isEmpty();
        assertThat(new SearchPattern("a").occursIn(new byte[] {(byte) 0xc1, (byte) 0xa1}))
                .isFalse();
    }

    @Test
    void findsEveryExactSubstringEvenInBinaryData() {
        Random random = new Random(1);
        int[] alphabet = "aAn\\u0:, \"ü€😀".codePoints().toArray();
        for (int round = 0; round < 20_000; round++) {
            int[] text =
                    random.ints(12, 0, alphabet.length).map(i -> alphabet[i]).toArray();
            String term = new String(text, random.nextInt(6), 1 + random.nextInt(6));
            assertThat(find(term, new String(text, 0, text.length))).as(term).isNotEmpty();

            byte[] bytes = new byte[40];
            random.nextBytes(bytes);
            byte[] encoded = term.getBytes(StandardCharsets.UTF_8);
            System.arraycopy(encoded, 0, bytes, 8, encoded.length);
            assertThat(new SearchPattern(term).occursIn(bytes)).as(term).isTrue();
        }
    }
}
