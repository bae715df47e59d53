package io.leveret.system.ui;

import static io.leveret.system.ui.MirroredQueues.HA_ALL;
import static io.leveret.system.ui.MirroredQueues.MESSAGES;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the tasks and the advice of the UI in a real browser, on a cluster that mirrors every queue. */
@Tag("browser")
@OnSharedCluster
class PolicyPresetsIT {
    private static final String QUEUE = "orders";
    private static final String DEAD_LETTERS = "dead-letters";
    private static final String RETRY = "Retry 5 times with backoff";
    private static final String TARGET_PROMPT = "Where should failed messages go?";

    private Cluster cluster;
    private MirroredQueues queues;
    private Operator operator;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("ha-all", ".*", HA_ALL);
        queues = new MirroredQueues(cluster);
        queues.fill(QUEUE);
        operator = new Operator(cluster);
        operator.logsInFor("/policies");
    }

    @AfterEach
    void stop() throws Exception {
        operator.close();
        queues.close();
        cluster.startTheDead();
    }

    /** Takes four steps. */
    private void chooseTask(String task, String name) {
        operator.clicks("Add a policy");
        operator.enters("Name", name);
        operator.enters("Pattern", ".*");
        operator.clicks(task);
        operator.reads("#edit", "Adds this policy's keys");
    }

    private void save(String name) {
        operator.clicks("Add policy");
        operator.reads("[aria-label=Done]", name + " is saved");
    }

    @Test
    void mirroringRetriesAndDeduplicationCombineAndSurviveALeaderKill() throws Exception {
        Leaders.ensureOn(cluster, QUEUE, 1);
        chooseTask(RETRY, "retry");
        save("retry");
        chooseTask("Deduplicate for 10 minutes", "deduplicate");
        operator.picture("policy-deduplicate");
        save("deduplicate");
        assertThat(queues.publish(QUEUE, "resent")).isTrue();
        queues.assertHolds(QUEUE, MESSAGES + 1, 2);
        queues.assertHolds(DEAD_LETTERS, 0, 2);
        assertThat(queues.setting(DEAD_LETTERS, "delivery-limit")).isEmpty();
        assertThat(queues.setting(DEAD_LETTERS, "x-message-deduplication")).isEmpty();

        cluster.kill(1);

        assertThat(queues.publish(QUEUE, "resent")).isTrue();
        queues.assertHolds(QUEUE, MESSAGES + 1, 1);
        AtomicInteger attempts = queues.startFailingConsumer(QUEUE);
        queues.assertHolds(DEAD_LETTERS, MESSAGES + 1, 1);
        assertThat(attempts).hasValue(6 * (MESSAGES + 1));
    }

    @Test
    void theLimitRefusesPublishesAndSurvivesTheMirroringTasks() throws Exception {
        chooseTask("Limit the length", "limit");
        operator.enters("Value 1", String.valueOf(MESSAGES));
        operator.clicks("Add policy");
        // The queue is full already.
        operator.clicks("Save anyway");
        operator.reads("[aria-label=Done]", "limit is saved");
        queues.assertHolds(QUEUE, MESSAGES, 2);

        chooseTask("Two replicas", "two");
        operator.clicks("Add policy");
        operator.clicks("Save, drop 1 mirror");
        operator.reads("[aria-label=Done]", "two is saved");
        queues.assertHolds(QUEUE, MESSAGES, 1);

        chooseTask("Mirror to all nodes", "all");
        save("all");
        assertThat(queues.publish(QUEUE, "excess")).isFalse();
        queues.assertHolds(QUEUE, MESSAGES, 2);
    }

    @Test
    void retriesAreNotSavedWithoutTheirQueueAndMayUseAnExistingOne() throws Exception {
        queues.fill("parked");
        cluster.policy("keep-parked", "^p", "{\"inherit\":true,\"queue-mode\":\"lazy\"}");
        chooseTask(RETRY, "retry");
        operator.unfolds("Find a key");
        operator.enters("Search the keys", "dead letter");
        assertThat(operator.pictures("policy-retry", 390)).isEqualTo(390);
        operator.pictures("policy-retry", 1400);

        operator.enters(TARGET_PROMPT, "amq.reserved");
        operator.clicks("Add policy");
        operator.reads(".banner.bad", "amq.reserved could not be set up");
        operator.enters(TARGET_PROMPT, " ");
        operator.clicks("Add policy");
        operator.reads(".banner.bad", "Enter a name");
        assertThat(queues.setting(QUEUE, "delivery-limit")).isEmpty();

        operator.enters(TARGET_PROMPT, "parked");
        save("retry");
        assertThat(queues.setting("parked", "delivery-limit")).isEmpty();
        assertThat(queues.setting("parked", "queue-mode")).isEqualTo("lazy");
        assertThat(cluster.get("/api/policies/%2F/keep-parked").path("pattern").asString())
                .isEqualTo("^p");
        assertThat(cluster.get("/api/bindings/%2F/e/parked/q/parked")).hasSize(1);
        queues.assertHolds("parked", MESSAGES, 2);
    }

    @Test
    void theAdviceForARedeliveryLoopEndsIt() throws Exception {
        String policy = "{\"ha-mode\":\"all\",\"ha-min-in-sync\":2,\"diagnosis-period\":1000}";
        assertThat(cluster.ctl(1, "set_policy", "--priority", "2000", "ha-all", ".*", policy)
                        .code())
                .isZero();
        queues.startFailingConsumer(QUEUE);
        operator.opens("/queues/%2F/" + QUEUE);

        operator.clicks("Add retries");
        save("retry-orders");

        queues.assertHolds(DEAD_LETTERS, MESSAGES, 2);
        queues.assertHolds(QUEUE, 0, 2);
        assertThat(queues.setting(DEAD_LETTERS, "ha-min-in-sync")).isEqualTo("2");
        assertThat(queues.setting(DEAD_LETTERS, "diagnosis-period")).isEmpty();
    }

    @Test
    void theAdviceForATieKeepsTheMirrors() throws Exception {
        cluster.policy("lazy", ".*", "{\"queue-mode\":\"lazy\"}");
        operator.opens("/policies?in=%2F&edit=lazy");
        operator.reads("#policy-rows", "give it inherit = true and a higher priority");

        operator.enters("Key 2", "inherit");
        operator.enters("Value 2", "true");
        operator.enters("Priority", "1");
        operator.clicks("Update policy");

        operator.reads("[aria-label=Done]", "lazy is saved");
        assertThat(queues.setting(QUEUE, "queue-mode")).isEqualTo("lazy");
        queues.assertHolds(QUEUE, MESSAGES, 2);
    }
}
