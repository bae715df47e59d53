package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Provokes each policy recommendation of the UI and the CLI, follows it literally, and checks mirrors and messages. */
@Tag("browser")
@OnSharedCluster
class PolicyAdviceIT {
    private static final String QUEUE = "orders";
    private static final String RETRY = "Retry 5 times with backoff";

    private Cluster cluster;
    private MirroredQueues queues;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("ha-all", ".*", MirroredQueues.HA_ALL);
        queues = new MirroredQueues(cluster);
        queues.fill(QUEUE);
    }

    @AfterEach
    void stop() {
        queues.close();
    }

    /** Sets the policy {@code own} above {@code ha-all}, and returns the output. */
    private String setPolicy(String keys, String... options) throws Exception {
        String definition = "{" + keys.replace("'", "\"") + "}";
        Cluster.Output output = cluster.ctl(
                1,
                Stream.concat(Stream.of("set_policy", "--priority", "1", "own", QUEUE, definition), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(output.code()).as(output.err()).isZero();
        return output.out() + output.err();
    }

    private void assertIntact() throws Exception {
        queues.assertHolds(QUEUE, MirroredQueues.MESSAGES, 2);
    }

    private static void follow(Operator operator, String advice, int row, String key, String value) {
        operator.opens("/");
        operator.opens(
                operator.links("#problems .title[href$='/" + QUEUE + "']").get(0));
        operator.reads("#verdict", advice);
        operator.opens("/policies?in=%2F&edit=own");
        operator.enters("Key " + row, key);
        operator.enters("Value " + row, value);
        operator.clicks("Update policy");
    }

    @Test
    void mirroringAdviceLeadsToSynchronisedMirrors() throws Exception {
        setPolicy("'queue-mode':'lazy'");
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            follow(operator, "Policy own does not mirror it. Add ha-mode there.", 2, "ha-mode", "all");
            operator.clicks("Save anyway");
            operator.reads("[aria-label=Done]", "own is saved", "without the backlog", "ha-sync-mode");
            follow(operator, "ha-sync-mode is manual", 3, "ha-sync-mode", "automatic");
            assertIntact();
            assertThat(queues.setting(QUEUE, "queue-mode")).isEqualTo("lazy");

            setPolicy("'inherit':true,'ha-mode':'exactly','ha-params':1");
            follow(operator, "Ask for at least two replicas", 2, "ha-params", "2");
            queues.assertHolds(QUEUE, MirroredQueues.MESSAGES, 1);

            setPolicy("'inherit':true,'ha-min-in-sync':4");
            operator.opens("/");
            operator.reads("main", "lower ha-min-in-sync");
            setPolicy("'inherit':true,'ha-min-in-sync':2");
            assertIntact();
            assertThat(queues.publish(QUEUE, "accepted")).isTrue();
        }
    }

    @Test
    void policyForUnmatchedQueueLeavesOthersMirrored() throws Exception {
        queues.fill("unmatched");
        cluster.policy("ha-all", QUEUE, MirroredQueues.HA_ALL);
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            operator.reads("main", "Queue unmatched has no mirror");
            operator.opens("/problems?kind=queue_not_mirrored");
            operator.reads("main", "with a policy that has ha-mode");
            operator.clicks("Add a policy");
            operator.reads("#edit", "Start from a task");
            operator.enters("Name", "rest");
            operator.enters("Pattern", ".*");
            operator.clicks("Mirror to all nodes");
            operator.reads("#edit", "Adds this policy's keys");
            operator.clicks("Add policy");
            // The queue would nack publishes until a mirror has its backlog.
            operator.clicks("Mirror first");
            operator.reads("[aria-label=Done]", "rest is saved");

            queues.assertHolds("unmatched", MirroredQueues.MESSAGES, 2);
            assertIntact();
        }
    }

    @Test
    void retriesKeepAndAvoidExistingDeadLetterQueue() throws Exception {
        queues.fill("failed");
        cluster.api("POST", "/api/bindings/%2F/e/amq.fanout/q/failed", "{}");
        try (Operator operator = new Operator(cluster)) {
            operator.logsInFor("/policies");
            operator.clicks("Add a policy");
            operator.enters("Name", "own");
            operator.enters("Pattern", ".*");
            operator.clicks(RETRY);
            operator.reads("#edit", "Adds this policy's keys");
            operator.enters("Where should failed messages go?", "amq.fanout");
            operator.clicks("Add policy");
            operator.clicks("Save anyway");
            operator.reads("[aria-label=Done]", "bound queue failed, so narrow its pattern");
            setPolicy("'inherit':true,'dead-letter-exchange':'amq.fanout'");

            operator.opens("/policies?in=%2F&retry=" + QUEUE);
            operator.clicks("Add policy");
            // The queue keeps its strategy, which is at-most-once.
            operator.clicks("Save anyway");
            operator.reads("[aria-label=Done]", "retry-orders is saved");
        }
        assertThat(queues.setting(QUEUE, "dead-letter-exchange")).isEqualTo("amq.fanout");
        assertThat(queues.setting(QUEUE, "delayed-retry-type")).isEqualTo("all");
        assertThat(queues.setting("failed", "delivery-limit")).isEmpty();
        queues.assertHolds("failed", MirroredQueues.MESSAGES, 2);
        assertIntact();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            to the definition to keep ha-mode | 'queue-mode':'lazy'                               | 'inherit':true,'queue-mode':'lazy'
            Remove that key                   | 'ha-mode':'all','queue-leader-locator':'balanced' | 'ha-mode':'all'
            policy of its own with inherit    | 'ha-mode':'all','queue-leader-locator':'balanced' | 'inherit':true,'queue-leader-locator':'balanced'
            """)
    void adviceOfDryRunKeepsMirrors(String advice, String draft, String corrected) throws Exception {
        assertThat(setPolicy(draft, "--dry-run")).contains(advice);
        setPolicy(corrected);

        assertIntact();
    }

    @Test
    void syncQueueCompletesManualMirrors() throws Exception {
        setPolicy("'queue-mode':'lazy'");
        cluster.awaitInSync(QUEUE, 0);
        assertThat(setPolicy("'ha-mode':'all'")).contains("Run sync_queue");
        assertThat(cluster.ctl(1, "sync_queue", QUEUE).code()).isZero();

        assertIntact();
    }

    @Test
    void policyAddsMirrorForLeaderMove() throws Exception {
        setPolicy("'inherit':true,'ha-mode':'nodes','ha-params':['" + Cluster.name(1) + "','" + Cluster.name(2) + "']");
        cluster.awaitInSync(QUEUE, 1);
        String path = "/api/queues/%2F/" + QUEUE + "/leader";
        String target = "{'node':'" + Cluster.name(3) + "'}";
        assertThat(cluster.api("PUT", path, target).body()).contains("Add one with a policy");
        setPolicy("'inherit':true,'ha-mode':'all'");
        assertIntact();

        assertThat(cluster.api("PUT", path, target).status()).isEqualTo(204);
        assertIntact();
    }

    @Test
    void federationHintKeepsMirrors() throws Exception {
        try (Operator operator = new Operator(cluster)) {
            operator.logsInFor("/federation");
            operator.reads("main", "add a policy that names it, with inherit = true");
        }
        setPolicy("'inherit':true,'federation-upstream':'remote'");

        assertThat(queues.setting(QUEUE, "federation-upstream")).isEqualTo("remote");
        assertIntact();
    }

    @Test
    void copyingInheritedKeysForExportKeepsMirrors() throws Exception {
        String[] export = {"export_definitions", "--for-rabbitmq", "-"};
        cluster.policy("own", QUEUE, "{\"inherit\":true,\"max-length\":1000}");
        assertThat(cluster.ctl(1, export).err()).contains("copy the inherited keys");
        setPolicy("'ha-mode':'all','ha-sync-mode':'automatic','max-length':1000");

        assertThat(cluster.ctl(1, export).err()).doesNotContain("inherit");
        assertIntact();
    }

    @Test
    void raisingTheLimitEndsNacks() throws Exception {
        setPolicy("'inherit':true,'overflow':'reject-publish','max-length':1");
        assertThat(queues.publish(QUEUE, "refused")).isFalse();
        setPolicy("'inherit':true,'overflow':'reject-publish','max-length':100");

        assertIntact();
        assertThat(queues.publish(QUEUE, "accepted")).isTrue();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Set its apply-to to quorum_queues | 1 | 'dead-letter-strategy':'at-least-once'     | 'queues',                         | 'quorum_queues',
            use ha-mode exactly               | 1 | 'ha-mode':'nodes','ha-params':['a@b','c@d'] | 'nodes','ha-params':['a@b','c@d'] | 'exactly','ha-params':3
            Give them different priorities    | 0 | 'queue-mode':'lazy'                        | 'name':'ha-all'                   | 'priority':1,'name':'ha-all'
            """)
    void adviceOfImportKeepsMirrors(String advice, int priority, String keys, String wrong, String right)
            throws Exception {
        String file = """
                {'queues':[{'name':'orders','durable':true}],
                 'policies':[{'name':'ha-all','pattern':'.*','definition':{'ha-mode':'all'}},
                  {'name':'own','pattern':'.*','apply-to':'queues','priority':%s,'definition':{%s}}]}""".formatted(priority, keys);
        assertThat(cluster.api("POST", "/api/definitions/%2F?dry-run=true", file)
                        .body())
                .contains(advice);

        assertThat(cluster.api("POST", "/api/definitions/%2F?report=true", file.replace(wrong, right))
                        .body())
                .contains("\"imported\":true")
                .doesNotContain(advice);
        assertIntact();
    }

    @Test
    void interruptedRetryTaskKeepsLimitsFromItsQueue() throws Exception {
        String limit = "/api/vhost-limits/%2F/max-queues";
        cluster.policy("ttl", ".*", "{\"inherit\":true,\"message-ttl\":3600000}");
        cluster.api("PUT", limit, "{'value':1}");
        try (Operator operator = new Operator(cluster)) {
            operator.logsInFor("/policies");
            operator.clicks("Add a policy");
            operator.opens("/policies?in=%2F&retry=" + QUEUE);
            operator.clicks("Add policy");
            operator.reads(".banner.bad", "could not be set up");
            cluster.api("DELETE", limit, "");
            // As if the declaration had succeeded, and only its response were lost.
            queues.fill("dead-letters");

            operator.clicks("Add policy");
            operator.reads("[aria-label=Done]", "retry-orders is saved");
        } finally {
            cluster.api("DELETE", limit, "");
        }
        assertThat(queues.setting("dead-letters", "message-ttl")).isEmpty();
        queues.assertHolds("dead-letters", MirroredQueues.MESSAGES, 2);
        assertIntact();
    }
}
