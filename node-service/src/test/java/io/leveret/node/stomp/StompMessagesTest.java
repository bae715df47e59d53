package io.leveret.node.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.LoggedLines;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.runtime.MessagePool;
import io.leveret.testing.StompClient;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sending, subscribing and settling. */
class StompMessagesTest extends StompFixture {
    private static final String Q = "destination:/queue/q";

    @Test
    void aReceiptWaitsForTheConfirmAndSoDoAllBehindIt() throws Exception {
        StompClient client = client();
        client.call("SEND", "first", Q);
        broker().queue("q").isStuck = true;

        client.send("SEND", "slow", Q, "receipt:1");
        client.send("SEND", "fast", "destination:/queue/other", "receipt:2");
        client.send("SUBSCRIBE", "", "destination:/queue/other", "id:0");
        client.send("BEGIN", "", "transaction:t", "receipt:3");
        assertThat(client.expect("MESSAGE").text()).isEqualTo("fast");

        broker().queue("q").unstick();
        for (String each : List.of("1", "2", "3")) {
            assertThat(client.expect("RECEIPT").header("receipt-id")).isEqualTo(each);
        }
    }

    @Test
    void noMessageOvertakesTheReceiptOfASubscribeThatFollowsAnUnconfirmedSend() throws Exception {
        StompClient client = client();
        client.call("SEND", "first", Q);
        broker().queue("q").isStuck = true;

        client.write("SEND\n" + Q + "\n\nsecond\0SUBSCRIBE\n" + Q + "\nid:0\nreceipt:1\n\n\0");
        awaitReady("q", 2);
        broker().queue("q").unstick();

        client.expect("RECEIPT");
        assertThat(client.expect("MESSAGE").text()).isEqualTo("first");
    }

    @Test
    void noMessageOvertakesTheReceiptOfASubscribeThatWaitsForItsBinding() throws Exception {
        StompClient publisher = client();
        publisher.call("SEND", "first", Q, "durable:false", "exclusive:false");
        StompClient client = client();
        broker().definitions.setSlow(true);

        client.send("SUBSCRIBE", "", "destination:/topic/k", "id:0", "x-queue-name:q", "receipt:1");
        await().until(() ->
                broker().queue("q").counts().toCompletableFuture().get().consumers() == 1);
        broker().server.connections().channels().toCompletableFuture().get(); // runs after the consumer has opened
        publisher.call("SEND", "second", Q);

        assertThat(broker().queue("q").counts().toCompletableFuture().get().ready())
                .isPositive();
        broker().definitions.setSlow(false);
        client.expect("RECEIPT");
        assertThat(client.expect("MESSAGE").text()).isEqualTo("first");
        assertThat(client.expect("MESSAGE").text()).isEqualTo("second");
    }

    @Test
    void sendsToAWideFanoutWaitForMemoryAndSurviveTheirSocket() throws Exception {
        broker().poolBytes = 16 << 20;
        StompClient subscriber = client();
        for (int i = 0; i < 200; i++) {
            subscriber.call("SUBSCRIBE", "", "destination:/topic/t", "id:" + i, "ack:client", "prefetch-count:1");
        }
        broker().queues.values().forEach(each -> each.isStuck = true);
        String queue = queues().get(0);
        StompClient publisher = client();

        publisher.write("SEND\ndestination:/topic/t\n\n\0".repeat(100));
        publisher.close();

        await().until(() -> broker().memory.hasWaiters(MessagePool.Use.COPIES));
        assertThat(broker().queue(queue).counts().toCompletableFuture().get().ready())
                .isLessThan(25);
        broker().queues.values().forEach(each -> each.unstick());
        awaitReady(queue, 99);
    }

    @Test
    void aStalledUploadLosesItsMemory() throws Exception {
        broker().poolBytes = 4 << 20;
        StompClient stalled = client();
        stalled.write("SEND\n" + Q + "\ncontent-length:2000000\n\n" + "x".repeat(200_000));
        await().until(() -> broker().memory.bytes() > 0);

        client().call("SEND", "x".repeat(2_000_000), Q, "content-length:2000000");

        assertClosedWith(stalled, "timed out waiting for the rest of a message body");
    }

    @Test
    void aRefusedMessageGetsAnErrorAfterTheEarlierReceipts() throws Exception {
        broker().definitions
                .agree(new DefinitionChange.DeclareQueue(
                        new QueueDefinition(
                                QueueName.of("/", "full"),
                                true,
                                false,
                                false,
                                Map.of("x-max-length", 1, "x-overflow", "reject-publish")),
                        null));
        StompClient client = client();

        client.write(
                "SEND\ndestination:/amq/queue/full\nreceipt:1\n\n\0SEND\ndestination:/amq/queue/full\nreceipt:2\n\n\0");

        assertThat(client.expect("RECEIPT").header("receipt-id")).isEqualTo("1");
        assertThat(assertClosedWith(client, "Message refused", "/amq/queue/full' has refused a message: it is full.")
                        .header("receipt-id"))
                .isEqualTo("2");
    }

    @Test
    void aDeletedQueueIsDeclaredAgainWithItsArguments() throws Exception {
        StompClient client = client();
        client.call("SEND", "lost with its queue", Q, "x-max-length:5");
        broker().definitions.agree(new DefinitionChange.DeleteQueue(QueueName.of("/", "q")));

        client.call("SEND", "kept", Q);

        awaitReady("q", 1);
        assertThat(broker().definitions.image().queue(QueueName.of("/", "q")).arguments())
                .containsEntry("x-max-length", 5L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SharedQueues.MAX_CACHED_DECLARATIONS})
    void onlyASubscribeDeclaresAnAutoDeleteQueueAgain(int otherQueues) throws Exception {
        StompClient server = client();
        StompClient user = client();
        server.call("SEND", "welcome", Q, "auto-delete:true");
        user.call("SUBSCRIBE", "", Q, "id:0", "auto-delete:true");
        for (int i = 0; i < otherQueues; i++) {
            server.send("SEND", "", "destination:other" + i);
        }
        user.close();
        await().until(() -> broker().queue("q") == null);

        server.call("SEND", "dropped", Q, "auto-delete:true");

        assertThat(broker().queue("q")).isNull();
        server.call("SUBSCRIBE", "", Q, "id:0", "auto-delete:true");
        server.send("SEND", "delivered", Q, "auto-delete:true");
        assertThat(server.expect("MESSAGE").text()).isEqualTo("delivered");
    }

    @Test
    void aStaleNodeDeclaresADeletedQueueAgainBeforeItsReceipt() throws Exception {
        StompClient client = client();
        client.call("SEND", "lost with its queue", Q);
        InMemoryDefinitions definitions = broker().definitions;
        CompletableFuture<Void> lease = new CompletableFuture<>();
        definitions.setLease(lease);
        definitions.setBehind(true);
        definitions.agree(new DefinitionChange.DeleteQueue(QueueName.of("/", "q")));

        client.send("SEND", "kept", Q, "receipt:r");
        await().until(() -> lease.getNumberOfDependents() > 0);
        definitions.fetchLatest();
        lease.complete(null);

        client.expect("RECEIPT");
        assertThat(definitions.image().queue(QueueName.of("/", "q"))).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "TRUE, FALSE"})
    void booleanHeadersMayBeDigitsOrInAnyCase(String yes, String no) throws Exception {
        StompClient client = client();
        client.call("SEND", "", Q, "persistent:" + no);
        client.call("SEND", "", Q, "persistent:" + yes);
        client.call("SEND", "", "destination:other", "durable:" + no, "auto-delete:" + no, "exclusive:" + no);
        client.call("SUBSCRIBE", "", Q, "id:0", "ack:client-individual");

        assertThat(client.expect("MESSAGE").headers()).doesNotContainKey("persistent");
        StompClient.Frame persistent = client.expect("MESSAGE");
        assertThat(persistent.header("persistent")).isEqualTo("true");
        client.call("NACK", "", "id:" + persistent.header("ack"), "requeue:" + no);
        client.call("DISCONNECT", "");

        awaitReady("q", 1);
        QueueDefinition other = broker().definitions.image().queue(QueueName.of("/", "other"));
        assertThat(other.isDurable() || other.isAutoDelete()).isFalse();
    }

    @Test
    void anInvalidBooleanHeaderIsIgnoredAndLoggedOncePerConnection() throws Exception {
        try (LoggedLines log = new LoggedLines()) {
            StompClient client = client();
            client.call("SEND", "", Q, "persistent:yes");
            client.call("SUBSCRIBE", "", Q, "id:0", "durable:maybe");

            assertThat(client.expect("MESSAGE").headers()).doesNotContainKey("persistent");
            assertThat(log.has("header 'persistent' is ignored, because 'yes'")).isTrue();
            assertThat(log.has("maybe")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"id, 7", "destination, /queue/q"})
    void aLostQueueEndsTheConnectionOfItsSubscriber(String header, String name) throws Exception {
        StompClient client = client("accept-version:1.0");
        client.call("SUBSCRIBE", "", Q, header + ":" + name);

        broker().definitions.agree(new DefinitionChange.DeleteQueue(QueueName.of("/", "q")));

        assertThat(assertClosedWith(client, "Server cancelled subscription").header("subscription"))
                .isEqualTo(name);
    }

    @Test
    void aCumulativeAckLeavesOtherSubscriptionsAlone() throws Exception {
        StompClient client = client();
        client.call("SEND", "other", "destination:/queue/other");
        client.call("SUBSCRIBE", "", "destination:/queue/other", "id:other", "ack:client");
        client.expect("MESSAGE");
        for (String each : List.of("1", "2", "3")) {
            client.call("SEND", each, Q);
        }
        client.call("SUBSCRIBE", "", Q, "id:a@@b", "ack:client");
        client.expect("MESSAGE");
        String second = client.expect("MESSAGE").header("ack");
        client.expect("MESSAGE");

        client.call("ACK", "", "id:" + second);
        client.call("DISCONNECT", "");

        awaitReady("q", 1);
        awaitReady("other", 1);
    }

    @ParameterizedTest
    @CsvSource({"client, 0", "client-individual, 1"})
    void messagesCanBeSettledAfterTheirSubscriptionHasEnded(String mode, int left) throws Exception {
        StompClient client = client();
        for (String each : List.of("1", "2", "3")) {
            client.call("SEND", each, Q);
        }
        client.call("SUBSCRIBE", "", Q, "id:0", "ack:" + mode);
        client.expect("MESSAGE");
        String second = client.expect("MESSAGE").header("ack");
        String third = client.expect("MESSAGE").header("ack");
        client.call("UNSUBSCRIBE", "", "id:0");

        client.call("ACK", "", "id:" + second);
        client.send("ACK", "", "id:" + second);
        assertThat(client.expect("ERROR").header("message")).isEqualTo("Subscription not found");
        client.call("SUBSCRIBE", "", "destination:/queue/other", "id:0", "ack:client");
        client.call("NACK", "", "id:" + third);

        awaitReady("q", 1);
        client.call("DISCONNECT", "");
        StompClient next = client();
        next.call("SEND", "last", Q);
        next.call("SUBSCRIBE", "", Q, "id:0");
        for (String each : left == 0 ? List.of("3", "last") : List.of("1", "3", "last")) {
            assertThat(next.expect("MESSAGE").text()).isEqualTo(each);
        }
    }

    @Test
    void aDurableUnsubscribeDeletesOnlyTheQueueOfItsSubscription() throws Exception {
        StompClient client = client();
        client.call("SEND", "kept", Q);
        for (String each : List.of("a", "b")) {
            client.call(
                    "SUBSCRIBE",
                    "",
                    "destination:/topic/k",
                    "id:" + each,
                    "x-queue-name:" + each,
                    "durable:true",
                    "auto-delete:false");
        }

        client.call("UNSUBSCRIBE", "", "id:a", "durable:true");
        client.call("UNSUBSCRIBE", "", "id:b", "durable:true", "x-queue-name:q");

        await().untilAsserted(() -> assertThat(queues()).containsExactly("q"));
    }

    @Test
    void aSendInATransactionGetsItsReceiptAtTheCommit() throws Exception {
        StompClient client = client();
        for (String each : List.of("aborted", "committed")) {
            client.call("BEGIN", "", "transaction:" + each);
            client.send("SEND", "", Q, "transaction:" + each, "receipt:" + each);
        }
        client.call("ABORT", "", "transaction:aborted");

        client.send("COMMIT", "", "transaction:committed", "receipt:commit");

        assertThat(client.expect("RECEIPT").header("receipt-id")).isEqualTo("committed");
        assertThat(client.expect("RECEIPT").header("receipt-id")).isEqualTo("commit");
    }

    @Test
    void anAckOfAnEarlierConnectionSettlesNothing() throws Exception {
        StompClient first = client();
        first.call("SEND", "m", Q);
        first.call("SUBSCRIBE", "", Q, "id:0", "ack:client-individual");
        String stale = first.expect("MESSAGE").header("ack");
        first.call("DISCONNECT", "");
        StompClient second = client();
        second.call("SUBSCRIBE", "", Q, "id:0", "ack:client-individual");
        assertThat(second.expect("MESSAGE").header("redelivered")).isEqualTo("true");

        second.send("ACK", "", "id:" + stale);

        assertThat(second.expect("ERROR").header("message")).isEqualTo("Subscription not found");
        second.call("DISCONNECT", "");
        awaitReady("q", 1);
    }

    @Test
    void aLargeCommitPublishesEverythingInOrderBeforeLaterFrames() throws Exception {
        StompClient client = client();
        client.call("BEGIN", "", "transaction:t");
        for (int i = 0; i < 10_000; i++) {
            client.send("SEND", "" + i, Q, "transaction:t");
        }
        client.call("SEND", "outside", Q);
        awaitReady("q", 1);

        client.send("COMMIT", "", "transaction:t");
        client.call("SEND", "after", Q);

        client.call("SUBSCRIBE", "", Q, "id:0");
        assertThat(client.expect("MESSAGE").text()).isEqualTo("outside");
        for (int i = 0; i < 10_000; i++) {
            assertThat(client.expect("MESSAGE").text()).isEqualTo("" + i);
        }
        assertThat(client.expect("MESSAGE").text()).isEqualTo("after");
    }

    @Test
    void aCommitAcksNothingUntilItsMessagesAreConfirmed() throws Exception {
        StompClient client = client();
        client.call("SEND", "", "destination:/queue/out");
        client.call("SEND", "forward me", Q);
        client.call("SUBSCRIBE", "", Q, "id:0", "ack:client");
        String ack = client.expect("MESSAGE").header("ack");
        broker().queue("out").isStuck = true;
        client.call("BEGIN", "", "transaction:t");
        client.call("ACK", "", "id:" + ack, "transaction:t");
        client.send("SEND", "forwarded", "destination:/queue/out", "transaction:t");
        client.send("COMMIT", "", "transaction:t", "receipt:c");
        awaitReady("out", 2);

        broker().server.connections().closeAll("test");

        assertClosedWith(client, "connection_forced");
        awaitReady("q", 1);
        broker().queue("out").unstick();
    }

    @ParameterizedTest
    @CsvSource({"/exchange/missing, not_found", "/queue/a/b, Invalid destination"})
    void oneBadSendEndsItsTransactionBeforeAnythingIsPublished(String destination, String error) throws Exception {
        StompClient client = client();
        client.call("BEGIN", "", "transaction:t");
        client.send("SEND", "good", Q, "transaction:t");
        client.send("SEND", "bad", "destination:" + destination, "transaction:t");
        client.send("COMMIT", "", "transaction:t", "receipt:c");

        assertClosedWith(client, error);
        awaitReady("q", 0);
    }

    @ParameterizedTest
    @CsvSource({"guest, /exchange/missing/k, not_found", "cf, /topic/k, access_refused"})
    void aRefusedSubscriptionGetsNoReceiptAndLeavesNoQueue(String user, String destination, String error)
            throws Exception {
        StompClient client = client("login:" + user, "passcode:" + user);

        client.send("SUBSCRIBE", "", "destination:" + destination, "id:0", "receipt:1");

        assertClosedWith(client, error);
        await().until(() -> queues().isEmpty());
    }

    @Test
    void aSubscriberThatIsClosedDuringItsDeclarationLeavesNoQueue() throws Exception {
        StompClient client = client();
        List<String> declared = new CopyOnWriteArrayList<>();
        broker().definitions
                .addListener((delta, image) -> delta.queuesDeclared()
                        .forEach(each -> declared.add(each.name().value())));
        broker().definitions.setSlow(true);
        client.write("BEGIN\ntransaction:t\nreceipt:1\n\n\0SUBSCRIBE\ndestination:/topic/k\nid:0\n\n\0");
        client.expect("RECEIPT");
        broker().server.connections().closeAll("test");
        assertClosedWith(client, "connection_forced");

        broker().definitions.setSlow(false);

        assertThat(declared).hasSize(1);
        await().until(() -> queues().isEmpty());
    }

    @Test
    void aPublisherCannotForgeTheHeadersOfTheNode() throws Exception {
        StompClient client = client();
        client.call(
                "SEND",
                "",
                Q,
                "ack:forged",
                "subscription:forged",
                "redelivered:true",
                "user-id :forged",
                "\tuser-id:forged",
                "user-id\u00a0:forged",
                "\ufeffuser-id:forged");

        client.call("SUBSCRIBE", "", Q, "id:0");

        assertThat(client.expect("MESSAGE").headers())
                .doesNotContainValue("forged")
                .containsEntry("redelivered", "false");
    }

    @Test
    void aLargeBinaryBodyArrivesWhole() throws Exception {
        byte[] body = new byte[MAX_BODY_BYTES];
        new Random(1).nextBytes(body);
        StompClient client = client();
        client.call("SUBSCRIBE", "", Q, "id:0");

        client.send("SEND", body, Q, "content-length:" + body.length);

        assertThat(Arrays.equals(client.expect("MESSAGE").body(), body)).isTrue();
    }

    @Test
    void theErrorForAnOversizedFrameReachesAClientThatIsStillSending() throws Exception {
        StompClient client = client();

        client.send("SEND", "small", Q, "receipt:1");
        client.send("SEND", new byte[4 * MAX_BODY_BYTES], Q, "receipt:2", "content-length:" + 4 * MAX_BODY_BYTES);

        client.expect("RECEIPT");
        assertThat(assertClosedWith(client, "Frame too large", "stomp.max_frame_size")
                        .header("receipt-id"))
                .isEqualTo("2");
    }

    @Test
    void anUnsettledMessageTimesOut() throws Exception {
        protocol = plain(config(60_000, 200));
        StompClient client = client();
        client.call("SEND", "", Q);
        client.call("SUBSCRIBE", "", Q, "id:0", "ack:client");
        client.expect("MESSAGE");

        assertClosedWith(client, "precondition_failed", "timed out");
        awaitReady("q", 1);
    }

    @ParameterizedTest
    @CsvSource({"ACK, q, true", "ACK, other, false", "NACK, q, false"})
    void flagsSendAsRetryIfTransactionRemovesFromSameQueue(String command, String queue, boolean isRetry)
            throws Exception {
        StompClient client = client();
        client.call("SEND", "job", Q);
        client.call("SUBSCRIBE", "", Q, "id:0", "ack:client-individual");
        String id = client.expect("MESSAGE").header("ack");
        client.call("UNSUBSCRIBE", "", "id:0");

        client.call("BEGIN", "", "transaction:t");
        client.send("SEND", "job", "destination:/queue/" + queue, "transaction:t");
        client.send(command, "", "id:" + id, "transaction:t");
        client.call("COMMIT", "", "transaction:t");

        assertThat(broker().queue(queue).lastMessage.isPossibleRetry()).isEqualTo(isRetry);
    }
}
