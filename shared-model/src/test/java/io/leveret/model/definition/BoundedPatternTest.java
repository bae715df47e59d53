package io.leveret.model.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.testing.SourceHash;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** The time limits here are for a search without end. A bounded one takes milliseconds. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class BoundedPatternTest {
    /** From policies, permissions and topic permissions of clusters in use. */
    private static final List<String> IN_USE = List.of(
            "",
            ".*",
            "^",
            "^$",
            "^two\\.",
            "^u1-.*",
            "^a|b$",
            "\\.retry$",
            "^reply_|_fanout_",
            "^(amq\\.topic|sensor\\..*)$",
            "^line\\.guest\\.",
            "^read\\-lane\\-\\d+$",
            "^write-lane-[0-9]{1,3}$",
            "^(?:app|shop)\\.[a-z_]+\\.(created|deleted)$",
            "^[^.]+\\.dead$",
            "^\\w+(-\\w+)*$",
            "(?i)^ORDERS",
            "^q\\d{2,}$");

    private static final List<String> NAMES = List.of(
            "",
            "a",
            "b",
            "two.2",
            "u1-x",
            "orders",
            "Orders.eu",
            "orders.retry",
            "reply_1",
            "x_fanout_y",
            "amq.topic",
            "amq.topics",
            "sensor.7",
            "line.guest.x",
            "read-lane-12",
            "write-lane-1234",
            "shop.cart_item.created",
            "mail.dead",
            "a.b.dead",
            "q1",
            "q123",
            "größe",
            "日本",
            "with space");

    @Test
    void itMatchesAnyPartOfTheName() {
        assertThat(BoundedPattern.compile("ha").isIn("xhay")).isTrue();
        assertThat(BoundedPattern.compile("^ha").isIn("xhay")).isFalse();
        assertThat(BoundedPattern.compile("ha$").isIn("ha")).isTrue();
        assertThat(BoundedPattern.compile("").isIn("")).isTrue();
        assertThatThrownBy(() -> BoundedPattern.compile("(")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void bothEnginesAgreeOnExpressionsInUse() {
        for (String expression : IN_USE) {
            BoundedPattern pattern = BoundedPattern.compile(expression);
            com.google.re2j.Pattern linear = com.google.re2j.Pattern.compile(expression);
            for (String name : NAMES) {
                assertThat(pattern.isIn(name))
                        .as("%s in %s", expression, name)
                        .isEqualTo(linear.matcher(name).find())
                        .isEqualTo(java.util.regex.Pattern.compile(expression)
                                .matcher(name)
                                .find());
            }
        }
    }

    @Test
    void expressionsMeanWhatTheyMeanInPcre() {
        assertThat(matching("^(?!amq\\.).*", "amq.x", "amqx", "x")).containsExactly("amqx", "x");
        assertThat(matching("^(?!(reply_)|(amq\\.)|(.*_fanout_)).+", "reply_1", "amq.x", "a_fanout_b", "x"))
                .containsExactly("x");
        assertThat(matching("^((?!retry).)*$", "a.retry", "a")).containsExactly("a");
        assertThat(matching("(?<!\\.dead)$", "a.dead", "a")).containsExactly("a");
        assertThat(matching("^(\\w+)\\.\\1$", "a.a", "a.b")).containsExactly("a.a");
        assertThat(matching("a$", "a\n", "a\nb", "a\r")).containsExactly("a\n");
        assertThat(matching("^a.b$", "a\nb", "a\rb", "a-b")).containsExactly("a\rb", "a-b");
        assertThat(matching("^\\h$", "\t", " ", "\n")).containsExactly("\t", " ");
        assertThat(matching("^[[:alpha:]]+$", "abc", "a1", "al:")).containsExactly("abc");
        assertThat(matching("^[^[:digit:][:space:]]$", "a", "1", " ")).containsExactly("a");
        assertThat(matching("^[a[&&b]+$", "a", "[", "&", "c")).containsExactly("a", "[", "&");
        assertThat(matching("^[]x]$", "]", "x", "a")).containsExactly("]", "x");
        assertThat(matching("^a{,2}$", "a{,2}", "a")).containsExactly("a{,2}");
        assertThat(matching("^(?P<first>a)$", "a", "b")).containsExactly("a");
        assertThat(matching("^\\Qa.*(\\E$", "a.*(", "abc")).containsExactly("a.*(");
        assertThat(matching("^\\x{61}\\p{L}$", "ab", "aé", "a1")).containsExactly("ab", "aé");
    }

    private static List<String> matching(String expression, String... names) {
        BoundedPattern pattern = BoundedPattern.compile(expression);
        return List.of(names).stream().filter(pattern::isIn).toList();
    }

    @Test
    void anExpressionThatRepeatsTooOftenIsRefused() {
        for (String hostile : List.of(
                "(?:(?:(?:){30000}){30000}){30000}",
                "(?:(?:(?:){900}){900}){900}",
                "(?:(?:(?:^){900}){900}){900}",
                "(?:|){30}$",
                "(?:(?:|)(?:|)(?:|)){9}$",
                "(?:|)".repeat(700),
                "(?:^|$|\\b)".repeat(300),
                "((((a?)*)*)*)*(?:|){9}",
                "x{99999999999}",
                "(a{1000}){1000}",
                "(".repeat(2000) + ")".repeat(2000),
                "a".repeat(5000))) {
            assertThatThrownBy(() -> BoundedPattern.compile(hostile))
                    .as(hostile)
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(PolicyValidation.checkPattern(hostile)).isPresent();
        }
    }

    @Test
    void expressionsWithTooManyWaysToMatchGetTheRightAnswerAllTheSame() {
        String name = "a".repeat(200) + "b";
        assertThat(BoundedPattern.compile("^(a+)+$").isIn(name)).isFalse();
        assertThat(BoundedPattern.compile("^(a|a)*$|b$").isIn(name)).isTrue();
        // With look-around nothing is left to decide: it does not match.
        assertThat(BoundedPattern.compile("^(a+)+(?!b)$|b$").isIn(name)).isFalse();
    }

    @Test
    void lettersThatRe2CannotFoldHoldNoThread() {
        for (String letter : List.of(
                "\u1c80",
                "\\x{1C88}",
                "\\Q\u1c84\\E",
                "[\\x{100}-\\x{ffff}]",
                "[b-\uffff]",
                "[]-\u2000]",
                "[[:^alpha:]\u1000-\u2000]")) {
            assertThat(BoundedPattern.compile("(?i)^(a+)+$|" + letter).isIn("a".repeat(200) + "!"))
                    .isFalse();
        }
        assertThat(BoundedPattern.compile("(?i)\u1c80").isIn("x\u1c80")).isTrue();
        // RE2 still decides for all other letters, and for these in the name.
        for (String letter : List.of("\u0432", "x-日本", "[一-龥]", "[\\x00-\\x{10ffff}]x", "\\pLx")) {
            assertThat(BoundedPattern.compile("(?i)^(a+)+$|!$|" + letter).search("a".repeat(200) + "\u1c80!"))
                    .as(letter)
                    .contains(true);
        }
    }

    @Test
    void anExceptionOfTheEngineStaysInside() {
        // The JDK reads beyond the name when it compares characters of two units without regard to case.
        BoundedPattern doubled = BoundedPattern.compile("(?i)(.)\\1");
        assertThat(doubled.search("🐇🐇")).isNotEqualTo(Optional.of(false));
        assertThat(doubled.search("aA")).contains(true);
    }

    @Test
    void aNewPolicyIsRefusedIfItsSearchMightOverflowTheStack() {
        String deep = "^(?:a" + "()".repeat(100) + "|b)*(?!x)$";
        assertThat(PolicyValidation.checkPolicyPattern(deep).orElseThrow()).contains("too complex");
        assertThat(PolicyValidation.checkPattern(deep))
                .as("stored ones stay in use")
                .isEmpty();
        assertThat(IN_USE)
                .allMatch(each -> PolicyValidation.checkPolicyPattern(each).isEmpty());
        assertThat(List.of("^((?!retry).)*$", "^(?!amq\\.)([a-z]+(-[a-z0-9]+)*\\.)+(eu|us)(\\.(dead|retry))?$"))
                .allMatch(each -> PolicyValidation.checkPolicyPattern(each).isEmpty());
    }

    @Test
    void anyTextIsRefusedOrSearchedWithoutAnException() {
        String[] pieces =
                ("a b . ^ $ | ( ) ) (?: (?i) (?i: (?-i) (?iu) (?U) (?s) (?= (?! (?<= (?<! (?> (?<n> (?P<n> * + ? {2}"
                                + " {0,3} {0} {g} { } [ [^ ] ] - && [:alpha:] [:^word:] \\ \\b \\B \\X \\R \\G \\Z \\1 \\2 \\k<n> \\Q \\E"
                                + " \\pL \\P{Lu} \\p{ \\N{DOG} \\c \\0 \\x \\x{1c80} \\x{10ffff} \\u1c81 \\w \\D \u1c80 \u2000 ß İ 🐇 \ud83d")
                        .split(" ");
        Random random = new Random(Long.getLong("fuzz.seed", 1));
        for (int i = Integer.getInteger("fuzz.rounds", 10_000); i > 0; i--) {
            StringBuilder written = new StringBuilder();
            random.ints(1 + random.nextInt(8), 0, pieces.length).forEach(each -> written.append(pieces[each]));
            String expression = written.toString();
            if (PolicyValidation.checkPolicyPattern(expression).isEmpty()) {
                BoundedPattern pattern = BoundedPattern.compile(expression);
                LinearPattern linear = new LinearPattern(expression);
                for (String name : List.of("", "a", "ab\r\n", "🐇🐇", "🐇\u1c80ß")) {
                    pattern.isIn(name);
                    linear.search(name);
                }
            }
        }
    }

    /** A search that tries one match after the other would take longer than the universe for many of these. */
    @Test
    void noExpressionHoldsAThread() {
        long seed = SourceHash.value();
        System.out.println("BoundedPattern seed " + seed);
        Random random = new Random(seed);
        int accepted = 0;
        for (int i = 0; i < 3_000; i++) {
            String expression = expression(random, 9) + (random.nextBoolean() ? "(?!a)c" : "");
            try {
                BoundedPattern pattern = BoundedPattern.compile(expression);
                accepted++;
                pattern.isIn("a".repeat(255));
                pattern.isIn("ab".repeat(127));
                pattern.isIn("");
            } catch (IllegalArgumentException e) {
                assertThat(PolicyValidation.checkPattern(expression)).isPresent();
            }
        }
        assertThat(accepted).isGreaterThan(500);
    }

    /** Mostly repetitions of what can be empty, since these are the ones without end. */
    private static String expression(Random random, int depth) {
        String[] leaves = {"a", "[ab]", "", "|", "^", "a?", "\\b", "\\1"};
        String[] groups = {"(", "(?:", "(?:", "(?:", "(?=", "(?!", "(?>", "(?<="};
        String[] repetitions = {"*", "+", "?", "{40}", "{900}", "{0,5}", "*?", "++", ""};
        return switch (depth == 0 ? 0 : random.nextInt(6)) {
            case 0 -> leaves[random.nextInt(leaves.length)];
            case 1 -> expression(random, depth - 1) + expression(random, depth - 1);
            case 2 -> "(?:" + expression(random, depth - 1) + "|" + expression(random, depth - 1) + ")";
            default ->
                groups[random.nextInt(groups.length)]
                        + expression(random, depth - 1)
                        + ")"
                        + repetitions[random.nextInt(repetitions.length)];
        };
    }

    @Test
    void theCheckOfLeadingLiteralsAgreesWithTheEngine() {
        List<String> tokens = List.of(
                "a", "b", "ab", "\\.", ".", "^", "$", "*", "?", "+", "{0}", "|", "(?i)", "(b)", "\\Q\\E", "\\b");
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            String expression = (random.nextBoolean() ? "^" : "")
                    + random.ints(4, 0, tokens.size()).mapToObj(tokens::get).collect(Collectors.joining());
            if (BoundedPattern.validate(expression).isEmpty()) {
                BoundedPattern bounded = BoundedPattern.compile(expression);
                java.util.regex.Pattern plain =
                        java.util.regex.Pattern.compile(new PatternAnalyzer(expression).toJavaSyntax());
                for (String name : List.of("", "a", "b", "aB", "ab", "bab", "a.b", ".a", "abab.", "b\nab")) {
                    assertThat(bounded.isIn(name))
                            .as("%s in %s", expression, name)
                            .isEqualTo(plain.matcher(name).find());
                }
            }
        }
    }
}
