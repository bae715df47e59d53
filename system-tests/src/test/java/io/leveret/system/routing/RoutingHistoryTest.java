package io.leveret.system.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.routing.RoutingHistory.Result;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingHistoryTest {
    private static final Binding BINDING = new Binding(Exchange.DURABLE_FANOUT, "q", "");
    private static final Binding TRANSIENT = new Binding(Exchange.TRANSIENT_FANOUT, "t", "");

    private final RoutingHistory history = new RoutingHistory();

    private void bind(Binding binding, long sent, long acknowledged) {
        history.onBind(binding, "subscriber", sent).acknowledge(acknowledged);
    }

    private void publish(String id, Binding to, long sent, long confirmed) {
        history.onPublish(id, new Route(to.exchange(), ""), "publisher", sent).acknowledge(confirmed);
    }

    private int lost() {
        return history.check(0).lost();
    }

    @Test
    void aMessageIsLostEvenIfAnotherQueueReceivedIt() {
        bind(BINDING, 1, 2);
        bind(new Binding(Exchange.DURABLE_FANOUT, "other", ""), 1, 2);
        publish("m", BINDING, 3, 4);
        history.onDelivery("m", "other");
        assertThat(lost()).isOne();
        assertThat(history.check(0).violations()).singleElement().asString().startsWith("lost on the way to q: 1 ");

        history.onDelivery("m", "q");
        assertThat(history.check(0)).isEqualTo(new Result(2, 0, 0, 0, List.of()));
    }

    @Test
    void nothingIsRequiredBeforeBindOkOrWithoutAConfirm() {
        bind(BINDING, 1, 5);
        publish("early", BINDING, 4, 6);
        history.onPublish("unconfirmed", new Route(BINDING.exchange(), ""), "publisher", 7);
        history.onBind(TRANSIENT, "subscriber", 1);
        publish("unbound", TRANSIENT, 7, 8);
        assertThat(history.check(0)).isEqualTo(new Result(0, 0, 0, 0, List.of()));
    }

    @Test
    void theFirstBindOkOfTwoClientsCounts() {
        bind(BINDING, 1, 9);
        bind(BINDING, 2, 3);
        publish("between", BINDING, 4, 5);
        publish("after both", BINDING, 10, 11);
        assertThat(lost()).isEqualTo(2);
    }

    @Test
    void anUnbindExcusesOnlyMessagesThatWereConfirmedAfterItWasSent() {
        bind(BINDING, 1, 2);
        publish("before", BINDING, 3, 4);
        publish("in flight", BINDING, 5, 7);
        history.onUnbind(BINDING, "subscriber", 6).acknowledge(8);
        publish("after", BINDING, 9, 10);
        assertThat(lost()).isOne();

        bind(BINDING, 11, 12);
        publish("bound again", BINDING, 13, 14);
        assertThat(lost()).isEqualTo(2);
    }

    @Test
    void anUnbindWithoutAResponseMayOvertakeALaterBind() {
        history.onUnbind(BINDING, "subscriber", 1);
        bind(BINDING, 2, 3);
        publish("m", BINDING, 4, 5);
        assertThat(lost()).isZero();
    }

    @Test
    void anOutageExcusesOnlyEarlierBindingsOfNonDurableExchanges() {
        bind(BINDING, 1, 2);
        bind(TRANSIENT, 1, 2);
        history.onOutage(5, 6);
        publish("excused", TRANSIENT, 7, 8);
        assertThat(lost()).isZero();

        publish("before", TRANSIENT, 3, 4);
        publish("durable", BINDING, 7, 8);
        bind(TRANSIENT, 9, 10);
        publish("bound again", TRANSIENT, 11, 12);
        assertThat(lost()).isEqualTo(3);
    }

    @Test
    void aRejectedMessageMustBeDeadLettered() {
        bind(BINDING, 1, 2);
        publish("m", BINDING, 3, 4);
        history.onDelivery("m", "q");
        history.onReject("m", "q");
        assertThat(history.check(0)).isEqualTo(new Result(2, 0, 1, 0, List.of("lost dead letters of q: 1, such as m")));

        history.onDeadLetter("m", "q");
        history.onDeadLetter("m", "q");
        history.onDelivery("m", "q");
        assertThat(history.check(0)).isEqualTo(new Result(2, 0, 0, 2, List.of()));
    }

    @Test
    void deliveryRequiresPublish() {
        history.onDelivery("m", "q");
        assertThat(history.check(0).violations())
                .containsExactly("never published, but delivered from q: 1, such as m");
    }

    @Test
    void aDeliveryNeedsABindingAndADeadLetterARejection() {
        publish("m", BINDING, 3, 4);
        history.onDelivery("m", "q");
        history.onDeadLetter("m", "q");
        assertThat(history.check(0).violations())
                .containsExactly(
                        "misrouted to q: 1, such as m", "dead-lettered without a rejection by q: 1, such as m");
    }

    @Test
    void onlyWorkInThePeriodCountsAsCoverage() {
        bind(BINDING, 1, 2);
        for (int i = 0; i < 20; i++) {
            publish("m" + i, BINDING, 3, 4);
            history.onReject("m" + i, "q");
        }
        assertThat(history.coverageGaps(List.of("publisher"), List.of("subscriber"), 0))
                .isEmpty();
        assertThat(history.coverageGaps(List.of("idle"), List.of(), 0))
                .containsExactly("too little was checked: 0 of 10 messages of idle");
        assertThat(history.coverageGaps(List.of("publisher"), List.of("subscriber"), 5))
                .hasSize(4);
        assertThat(history.newBindingGaps(0, 2)).hasSize(1);
    }

    @Test
    void aPauseLastsUntilTheNextConfirmOrTheEndOfThePeriod() {
        publish("first", BINDING, 1, 2);
        publish("elsewhere", TRANSIENT, 4, 5);
        publish("second", BINDING, 3, 9);
        assertThat(history.longestConfirmPause(0, 10)).isEqualTo(Duration.ofNanos(7));
        assertThat(history.longestConfirmPause(0, 20)).isEqualTo(Duration.ofNanos(11));
    }

    @ParameterizedTest
    @CsvSource({
        "a.b,a.b,true",
        "a.b,a.c,false",
        "*.b,a.b,true",
        "*.b,x.a.b,false",
        "'#.b',x.a.b,true",
        "'#.b',a.b.c,false",
        "a.#,a,true"
    })
    void topicPatterns(String pattern, String key, boolean isMatch) {
        assertThat(new Binding(Exchange.DURABLE_TOPIC, "q", pattern).matches(new Route(Exchange.DURABLE_TOPIC, key)))
                .isEqualTo(isMatch);
    }
}
