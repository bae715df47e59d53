package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountsTest {
    private long now;
    private final Accounts accounts = new Accounts(() -> now);

    private Message confirm(Flow flow) {
        Message message = accounts.create(flow);
        accounts.onConfirmed(message, 2);
        return message;
    }

    @Test
    void reportsConfirmedMessageUntilItIsAcked() {
        Message message = confirm(Flow.JOBS);
        accounts.onFailed(message);
        accounts.evict(Long.MAX_VALUE);
        assertThat(accounts.overdue(now)).singleElement().asString().contains("lost or stuck", "JOBS-1", "rabbit2");

        accounts.onAcked(message);
        assertThat(accounts.overdue(now)).isEmpty();
        assertThat(accounts.takeViolations()).isEmpty();
    }

    @Test
    void reportsMissingConfirm() {
        accounts.onAcked(accounts.create(Flow.JOBS));
        assertThat(accounts.overdue(now)).singleElement().asString().startsWith("unconfirmed");
    }

    @Test
    void backlogIsDueAfterItsTtl() {
        Message message = confirm(Flow.ARCHIVE);
        now = Flow.BACKLOG_MILLIS;
        assertThat(accounts.overdue(now - 1)).isEmpty();
        assertThat(accounts.overdue(now)).hasSize(1);

        accounts.onDeadLettered(message, "expired");
        assertThat(accounts.overdue(now)).isEmpty();
        assertThat(accounts.takeViolations()).isEmpty();
    }

    @Test
    void onlyMessagesWithExpirationMayBeDiscarded() {
        IntStream.range(0, 10).forEach(i -> confirm(Flow.QUOTES));
        accounts.evict(Long.MAX_VALUE);
        assertThat(accounts.counts(Flow.QUOTES)).containsEntry("discarded", 1L);
        assertThat(accounts.overdue(now)).singleElement().asString().contains("9 messages");
    }

    @ParameterizedTest
    @CsvSource({"READINGS,expired", "ARCHIVE,expired", "JOBS,delivery_limit", "JOBS,rejected", "JOBS,maxlen"})
    void reportsEarlyOrUnexplainedDeadLetter(Flow flow, String reason) {
        accounts.onDeadLettered(confirm(flow), reason);
        assertThat(accounts.takeViolations()).singleElement().asString().startsWith("dead-lettered without cause");
    }

    @Test
    void deduplicationAllowsRedeliveryButNoSecondCopy() {
        Message message = confirm(Flow.ORDERS);
        accounts.onAcked(message);
        accounts.onAcked(message);
        assertThat(accounts.takeViolations()).isEmpty();

        accounts.onAcked(message.nextAttempt());
        assertThat(accounts.takeViolations()).singleElement().asString().startsWith("enqueued twice");
    }

    @Test
    void reportsDeliveryAfterEviction() {
        Message message = confirm(Flow.JOBS);
        accounts.onAcked(message);
        accounts.evict(Accounts.RETENTION_MILLIS);
        accounts.onAcked(message);
        assertThat(accounts.takeViolations()).singleElement().asString().startsWith("resurrected");
    }

    /** Confirms a message of each group, and then another. Returns the two of the first group. */
    private List<Message> confirmTwoOfOneGroup(long millisBetween) {
        Message first = confirm(Flow.EVENTS);
        IntStream.range(1, Message.GROUPS).forEach(i -> accounts.checkOrder(confirm(Flow.EVENTS), 1));
        now += millisBetween;
        return List.of(first, confirm(Flow.EVENTS));
    }

    @ParameterizedTest
    @CsvSource({"1,001,0", "1,10,1", "1,010,1", "0,10,0", "0,010,1"})
    void reportsDeliveryAfterLaterMessageOfItsGroup(long millisBetween, String deliveries, int violations) {
        List<Message> messages = confirmTwoOfOneGroup(millisBetween);
        deliveries.chars().forEach(digit -> accounts.checkOrder(messages.get(digit - '0'), 1));
        assertThat(accounts.takeViolations()).hasSize(violations).allMatch(text -> text.startsWith("out of order"));
    }

    @Test
    void excusesLateDeliveryOnlyForOutageOfItsNode() {
        List<Message> messages = confirmTwoOfOneGroup(1);
        accounts.checkOrder(messages.get(1), 1);
        accounts.checkOrder(messages.get(0), 2);
        accounts.checkOrder(messages.get(0), 3);
        accounts.checkOrder(messages.get(1), 1);

        accounts.excuseStaleDeliveries(2, now - 1, now - 1);
        accounts.excuseStaleDeliveries(3, now + 1, now + 2);
        accounts.excuseStaleDeliveries(3, Long.MIN_VALUE, now - Accounts.STALE_MILLIS - 1);
        assertThat(accounts.takeViolations()).singleElement().asString().contains("rabbit3 delivered");
    }

    @Test
    void detectsCorruptBody() {
        Message message = accounts.create(Flow.UPLOADS);
        byte[] body = message.encode();
        assertThat(Message.decode(body)).isEqualTo(message);

        body[body.length - 1]++;
        assertThatThrownBy(() -> Message.decode(body)).hasMessageStartingWith("corrupt body");
    }
}
