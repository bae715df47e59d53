package io.leveret.node.broker.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.LosslessUtf8;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.BindingOrder;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.testing.SourceHash;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageRouterTest {
    private final Map<String, Exchange> exchanges = new HashMap<>();

    private static BindingDefinition toQueue(String source, String queue, String key, Map<String, Object> arguments) {
        return new BindingDefinition(ExchangeName.of("/", source), new Destination(Kind.QUEUE, queue), key, arguments);
    }

    private static BindingDefinition toQueue(String source, String queue, String key) {
        return toQueue(source, queue, key, Map.of());
    }

    private static BindingDefinition toExchange(String source, String exchange, String key) {
        return new BindingDefinition(
                ExchangeName.of("/", source), new Destination(Kind.EXCHANGE, exchange), key, Map.of());
    }

    private static NavigableSet<BindingDefinition> sorted(BindingDefinition... bindings) {
        NavigableSet<BindingDefinition> sorted = new TreeSet<>(BindingOrder.INSTANCE);
        sorted.addAll(List.of(bindings));
        return sorted;
    }

    private void declare(String name, String type, @Nullable String alternate, BindingDefinition... bindings) {
        ExchangeDefinition definition =
                new ExchangeDefinition(ExchangeName.of("/", name), type, true, false, false, Map.of());
        exchanges.put(name, new Exchange(definition, alternate, sorted(bindings)));
    }

    private MessageRouter.Result route(String exchange, Map<String, ?> headers, String... keys) {
        return MessageRouter.route(
                exchanges.get(exchange),
                new RoutingInput(List.of(keys), headers, MessageProperties.of(MessageProperties.NONE)),
                exchanges::get);
    }

    private Set<String> queues(String exchange, String... keys) {
        return route(exchange, Map.of(), keys).queues();
    }

    private Set<String> byHeaders(Map<String, ?> headers) {
        return route("h", headers, "").queues();
    }

    @Test
    void aDirectExchangeNeedsTheSameKey() {
        declare("d", "direct", null, toQueue("d", "a", "k"), toQueue("d", "b", "k"), toQueue("d", "c", "other"));
        assertThat(queues("d", "k")).containsExactlyInAnyOrder("a", "b");
        assertThat(queues("d", "K")).isEmpty();
    }

    @Test
    void aFanoutExchangeIgnoresTheKeyAndGivesEachQueueOneCopy() {
        declare("f", "fanout", null, toQueue("f", "a", "1"), toQueue("f", "a", "2"), toQueue("f", "b", ""));
        assertThat(queues("f", "whatever")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aTopicExchangeFollowsTheKnownExamples() {
        String[] keys = {
            "a.b.c", "a.*.c", "a.#.b", "a.b.b.c", "#", "#.#", "*", "#.*", "*.#", "*.#.#", "#.#.#", "*", "a.b.*", "",
            "*.*", "..", "a.#.#.c"
        };
        BindingDefinition[] bindings = new BindingDefinition[keys.length];
        for (int i = 0; i < keys.length; i++) {
            bindings[i] = toQueue("t", keys[i], keys[i]);
        }
        declare("t", "topic", null, bindings);
        assertThat(queues("t", "a.b.c"))
                .containsExactlyInAnyOrder(
                        "a.b.c", "a.*.c", "#", "#.#", "#.*", "*.#", "*.#.#", "#.#.#", "a.b.*", "a.#.#.c");
        assertThat(queues("t", "")).containsExactlyInAnyOrder("#", "#.#", "#.#.#", "");
        assertThat(queues("t", "x")).containsExactlyInAnyOrder("#", "#.#", "*", "#.*", "*.#", "*.#.#", "#.#.#");
        assertThat(queues("t", ".")).containsExactlyInAnyOrder("#", "#.#", "#.*", "*.#", "*.#.#", "#.#.#", "*.*");
        assertThat(queues("t", "..")).contains("..").doesNotContain("*.*");
    }

    @Test
    void aTopicExchangeAgreesWithASimpleRecursiveMatcher() {
        long seed = SourceHash.value();
        System.out.println("TopicTable seed " + seed);
        Random random = new Random(seed);
        String[] words = {"a", "ab", "", "a-", "#a", "*", "#"};
        for (int round = 0; round < 3_000; round++) {
            List<String> patterns = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                patterns.add(key(random, words, words.length));
            }
            List<String> distinct = patterns.stream().distinct().toList();
            declare(
                    "t",
                    "topic",
                    null,
                    distinct.stream().map(p -> toQueue("t", p, p)).toArray(BindingDefinition[]::new));
            String key = key(random, words, 5);
            assertThat(queues("t", key))
                    .as("seed %d, key '%s', patterns %s", seed, key, distinct)
                    .isEqualTo(distinct.stream()
                            .filter(p -> plainlyMatches(TopicMatcher.splitWords(p), TopicMatcher.splitWords(key)))
                            .collect(Collectors.toSet()));
        }
    }

    private static String key(Random random, String[] words, int choice) {
        List<String> parts = new ArrayList<>();
        for (int length = random.nextInt(5); length >= 0; length--) {
            parts.add(words[random.nextInt(choice)]);
        }
        return String.join(".", parts);
    }

    private static boolean plainlyMatches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        List<String> rest = pattern.subList(1, pattern.size());
        if (pattern.get(0).equals("#")) {
            return plainlyMatches(rest, key) || (!key.isEmpty() && plainlyMatches(pattern, key.subList(1, key.size())));
        }
        return !key.isEmpty()
                && (pattern.get(0).equals("*") || pattern.get(0).equals(key.get(0)))
                && plainlyMatches(rest, key.subList(1, key.size()));
    }

    @Test
    void theCostOfATopicMatchIsBounded() {
        declare("t", "topic", null, toQueue("t", "q", "#.".repeat(120) + "z"));
        assertThat(queues("t", "a.".repeat(120) + "b")).isEmpty();
        assertThat(queues("t", "a.".repeat(120) + "z")).containsExactly("q");
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "topic"})
    void theFirstMessageAfterANewBindingLooksAtFewOfTheOthers(String type) {
        AtomicInteger comparisons = new AtomicInteger();
        NavigableSet<BindingDefinition> bindings =
                new TreeSet<BindingDefinition>((a, b) -> {
                    comparisons.incrementAndGet();
                    return BindingOrder.INSTANCE.compare(a, b);
                }) {
                    @Override
                    public Iterator<BindingDefinition> iterator() {
                        throw new AssertionError("all bindings are visited");
                    }
                };
        for (int i = 0; i < 20_000; i++) {
            bindings.add(toQueue("e", "q" + i, "user." + i + ".login"));
        }
        comparisons.set(0);

        exchanges.put("e", new Exchange(of(type, Map.of()), null, bindings));

        assertThat(queues("e", "user.777.login")).containsExactly("q777");
        assertThat(comparisons).hasValueBetween(1, 500);
    }

    @Test
    void headersAllNeedsEveryArgumentAndAnyOne() {
        declare(
                "h",
                "headers",
                null,
                toQueue("h", "all", "", Map.of("x-match", "all", "a", 1, "b", "x")),
                toQueue("h", "any", "", Map.of("x-match", "any", "a", 1, "b", "x")),
                toQueue("h", "default", "", Map.of("a", 1)));
        assertThat(byHeaders(Map.of("a", 1L, "b", "x"))).containsExactlyInAnyOrder("all", "any", "default");
        assertThat(byHeaders(Map.of("b", "x"))).containsExactly("any");
        assertThat(byHeaders(Map.of("a", 2, "b", "y"))).isEmpty();
        assertThat(byHeaders(Map.of())).isEmpty();
    }

    @Test
    void headersCompareNumbersByValueAndBytesByContent() {
        declare(
                "h",
                "headers",
                null,
                toQueue("h", "one", "", Map.of("a", 1)),
                toQueue("h", "half", "", Map.of("a", 0.5)),
                toQueue("h", "decimal", "", Map.of("a", new BigDecimal("1.50"))),
                toQueue("h", "bytes", "", Map.of("a", new byte[] {1, 2})));
        assertThat(byHeaders(Map.of("a", (byte) 1))).containsExactly("one");
        assertThat(byHeaders(Map.of("a", 0.5f))).containsExactly("half");
        assertThat(byHeaders(Map.of("a", 1.5))).containsExactly("decimal");
        assertThat(byHeaders(Map.of("a", Double.NaN))).isEmpty();
        assertThat(byHeaders(Map.of("a", new byte[] {1, 2}))).containsExactly("bytes");
        assertThat(byHeaders(Map.of("a", "1"))).isEmpty();
        assertThat(byHeaders(Map.of("a", "\1\2"))).containsExactly("bytes");
        declare("h", "headers", null, toQueue("h", "list", "", Map.of("a", List.of(Map.of("b", new byte[] {-1})))));
        assertThat(byHeaders(Map.of("a", List.of(Map.of("b", new byte[] {-1})))))
                .containsExactly("list");
        assertThat(byHeaders(Map.of("a", List.of(Map.of("b", new byte[] {-2})))))
                .isEmpty();
    }

    @Test
    void headersWithoutAValueNeedPresenceOnly() {
        Map<String, Object> arguments = new HashMap<>();
        arguments.put("a", null);
        declare("h", "headers", null, toQueue("h", "q", "", arguments));
        assertThat(byHeaders(Map.of("a", "anything"))).containsExactly("q");
        assertThat(byHeaders(Map.of("b", "anything"))).isEmpty();
    }

    @Test
    void headersBeginningWithXCountOnlyForTheModesWithX() {
        declare(
                "h",
                "headers",
                null,
                toQueue("h", "all", "", Map.of("x-match", "all", "x-k", 1)),
                toQueue("h", "any", "", Map.of("x-match", "any", "x-k", 1)),
                toQueue("h", "all-x", "", Map.of("x-match", "all-with-x", "x-k", 1)),
                toQueue("h", "any-x", "", Map.of("x-match", "any-with-x", "x-k", 1, "b", 2)));
        assertThat(byHeaders(Map.of("x-k", 1))).containsExactlyInAnyOrder("all", "all-x", "any-x");
        assertThat(byHeaders(Map.of("x-k", 2))).containsExactly("all");
    }

    private static ExchangeDefinition of(String type, Map<String, Object> arguments) {
        return new ExchangeDefinition(ExchangeName.of("/", "e"), type, true, false, false, arguments);
    }

    private void declareHash(Map<String, Object> arguments, BindingDefinition... bindings) {
        exchanges.put(
                "hash",
                new Exchange(
                        new ExchangeDefinition(
                                ExchangeName.of("/", "hash"), "x-consistent-hash", true, false, false, arguments),
                        null,
                        sorted(bindings)));
    }

    @Test
    void aHashExchangeSharesRoutingKeysByWeightAndMovesFewOfThem() {
        BindingDefinition[] both = {toQueue("hash", "a", "1"), toQueue("hash", "b", "3")};
        declareHash(Map.of(), both);
        Map<String, String> before = new HashMap<>();
        for (int i = 0; i < 4_000; i++) {
            assertThat(queues("hash", "key" + i)).hasSize(1);
            before.put("key" + i, queues("hash", "key" + i).iterator().next());
        }
        assertThat(before.values().stream().filter("a"::equals).count()).isBetween(900L, 1_100L);
        declareHash(Map.of(), both[0], both[1], toQueue("hash", "c", "1"));
        before.forEach((key, queue) ->
                assertThat(queues("hash", key).iterator().next()).isIn(queue, "c"));
    }

    @Test
    void aHashExchangeHashesTheContentOfBinaryValues() {
        BindingDefinition[] both = {toQueue("hash", "a", "1"), toQueue("hash", "b", "1")};
        declareHash(Map.of("hash-header", "id"), both);
        for (byte i = 0; i < 50; i++) {
            assertThat(route("hash", Map.of("id", new byte[] {i}), "").queues())
                    .isEqualTo(route("hash", Map.of("id", "" + (char) i), "").queues());
            assertThat(route("hash", Map.of("id", List.of(new byte[] {i})), "").queues())
                    .isEqualTo(route("hash", Map.of("id", List.of(new byte[] {i})), "")
                            .queues());
        }
        declareHash(Map.of("hash-property", "message_id"), both);
        Set<String> found = new HashSet<>();
        for (byte i = -1; i > -50; i--) {
            MessageProperties notUtf8 = MessageProperties.of(new byte[] {0, (byte) 0x80, 1, i});
            found.addAll(MessageRouter.route(
                            exchanges.get("hash"), new RoutingInput(List.of(""), Map.of(), notUtf8), exchanges::get)
                    .queues());
        }
        assertThat(found).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aHashExchangeMayLookAtAHeader() {
        declareHash(Map.of("hash-header", "id"), toQueue("hash", "a", "1"), toQueue("hash", "b", "1"));
        Set<String> found = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            MessageRouter.Result result = route("hash", Map.of("id", i), "same");
            assertThat(result.dependency()).isEqualTo(RouteDependency.PROPERTIES);
            found.addAll(result.queues());
            assertThat(route("hash", Map.of("id", i), "other").queues()).isEqualTo(result.queues());
        }
        assertThat(found).containsExactlyInAnyOrder("a", "b");
        assertThat(Exchange.validate(
                        of("x-consistent-hash", Map.of("hash-header", "x", "hash-property", "message_id"))))
                .isPresent();
        assertThat(Exchange.validateBinding(of("x-consistent-hash", Map.of()), "0", Map.of()))
                .isPresent();
        assertThat(Exchange.validateBinding(of("x-consistent-hash", Map.of()), "2", Map.of()))
                .isEmpty();
    }

    @Test
    void aDelayedMessageGoesToTheQueueForDelaysAndOthersAreRoutedByTheInnerType() {
        exchanges.put(
                "e",
                new Exchange(
                        of("x-delayed-message", Map.of("x-delayed-type", "topic")),
                        null,
                        sorted(toQueue("e", "q", "a.*"))));
        for (Object five : List.of((byte) 5, (short) 5, 5, 5L, 5.5f, 5.5, "+5", new byte[] {'5'})) {
            assertThat(route("e", Map.of("x-delay", five), "a.b").queues()).containsExactly("amq.delayed.e");
        }
        assertThat(route("e", Map.of("x-delay", "5"), "z").queues()).containsExactly("amq.delayed.e");
        for (Object none : List.of(-5, 0, 0.5, true, "soon", new byte[] {5})) {
            assertThat(route("e", Map.of("x-delay", none), "a.b").queues()).containsExactly("q");
        }
        assertThat(route("e", Map.of(), "a.b"))
                .isEqualTo(new MessageRouter.Result(Set.of("q"), RouteDependency.PROPERTIES));
        assertThat(Exchange.validate(of("x-delayed-message", Map.of("x-delayed-type", "x-delayed-message"))))
                .contains("Invalid argument, 'x-delayed-type' must be an existing exchange type");
        assertThat(Exchange.validate(of("x-delayed-message", Map.of("x-delayed-type", "fanout"))))
                .isEmpty();
    }

    @Test
    void invalidHeaderBindingsAreExplained() {
        assertThat(Exchange.validateBinding(of("headers", Map.of()), "", Map.of("x-match", "bogus")))
                .contains("Invalid x-match field value <<\"bogus\">>; expected all, any, all-with-x, or any-with-x");
        assertThat(Exchange.validateBinding(of("headers", Map.of()), "", Map.of("x-match", 5)))
                .contains("Invalid x-match field type signedint (value 5); expected longstr");
        assertThat(Exchange.validateBinding(of("headers", Map.of()), "", Map.of("x-match", "any-with-x")))
                .isEmpty();
        assertThat(Exchange.validateBinding(of("headers", Map.of()), "", Map.of()))
                .isEmpty();
        assertThat(Exchange.validateBinding(of("topic", Map.of()), "", Map.of("x-match", "bogus")))
                .isEmpty();
    }

    @Test
    void aCycleOfExchangesEndsAndGivesEachQueueOneCopy() {
        declare("a", "fanout", null, toExchange("a", "b", ""), toQueue("a", "qa", ""));
        declare("b", "fanout", null, toExchange("b", "a", ""), toExchange("b", "b", ""), toQueue("b", "qa", ""));
        assertThat(queues("a", "k")).containsExactly("qa");
    }

    @Test
    void unroutableMessagesGoToTheAlternateExchange() {
        declare("a", "direct", "b", toQueue("a", "qa", "k"));
        declare("b", "direct", "c", toQueue("b", "qb", "x"));
        declare("c", "fanout", null, toQueue("c", "qc", ""));
        assertThat(queues("a", "k")).containsExactly("qa");
        assertThat(queues("a", "x")).containsExactly("qb");
        assertThat(queues("a", "nothing")).containsExactly("qc");
    }

    @Test
    void cyclesOfAlternateExchangesEndAndMissingOnesAreIgnored() {
        declare("a", "direct", "b");
        declare("b", "direct", "a");
        declare("c", "direct", "gone");
        assertThat(queues("a", "k")).isEmpty();
        assertThat(queues("c", "k")).isEmpty();
    }

    @Test
    void aBindingToAnExchangeCountsAsAMatch() {
        declare("a", "direct", "fallback", toExchange("a", "empty", "k"));
        declare("empty", "direct", null);
        declare("fallback", "fanout", null, toQueue("fallback", "q", ""));
        assertThat(queues("a", "k")).isEmpty();
    }

    @Test
    void theDefaultExchangeAsAlternateUsesTheKeyAsQueueName() {
        declare("a", "direct", "");
        assertThat(queues("a", "q1", "q2")).containsExactlyInAnyOrder("q1", "q2");
    }

    @Test
    void everyRoutingKeyOfAMessageCounts() {
        declare("d", "direct", null, toQueue("d", "a", "1"), toQueue("d", "b", "2"));
        List<String> keys = keysWith(Map.of("CC", List.of("2", 5), "BCC", List.of("3")));
        assertThat(keys).containsExactly("1", "2", "3");
        assertThat(queues("d", keys.toArray(String[]::new))).containsExactlyInAnyOrder("a", "b");
        assertThat(keysWith(Map.of("other", 1))).containsExactly("1");
        assertThat(keysWith(Map.of("BCC", List.of("2")))).containsExactly("1", "2");
    }

    @Test
    void copyHeadersMustBeLists() {
        assertThat(CcHeaders.validate(Map.of("CC", "x")))
                .contains("invalid message: {unacceptable_type_in_header,\"CC\",longstr}");
        assertThat(CcHeaders.validate(Map.of("BCC", 1)))
                .contains("invalid message: {unacceptable_type_in_header,\"BCC\",signedint}");
        assertThat(CcHeaders.validate(Map.of("CC", List.of(1), "BCC", List.of())))
                .isEmpty();
    }

    @Test
    void aResultSaysWhetherOnlyRoutingKeysDecidedIt() {
        declare("d", "direct", null, toExchange("d", "h", "k"), toQueue("d", "q", "other"));
        declare("h", "headers", null);
        assertThat(route("d", Map.of(), "k").dependency()).isEqualTo(RouteDependency.PROPERTIES);
        assertThat(route("d", Map.of(), "other").dependency()).isEqualTo(RouteDependency.KEYS);
        assertThat(Exchange.isKnownType("direct")).isTrue();
        assertThat(Exchange.isKnownType("x-random")).isFalse();
    }

    @Test
    void ccKeysNeedNotBeUtf8ButMustBeLongStrings() {
        byte[] gbk = {(byte) 0xb6, (byte) 0xa9};
        String key = LosslessUtf8.decode(gbk);

        assertThat(keysWith(Map.of("CC", List.of(key, gbk)))).containsExactly("1", key);
    }

    private static List<String> keysWith(Map<String, Object> headers) {
        return CcHeaders.routingKeys(
                "1",
                MessageProperties.of(
                        MessageProperties.builder().headers(headers).toBytes()));
    }
}
