package io.leveret.system.ui;

import static io.leveret.system.ui.MirroredQueues.HA_ALL;
import static io.leveret.system.ui.MirroredQueues.MESSAGES;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Applies the policies that the manual, the CLI and the alerts recommend, on a cluster that mirrors every queue. */
@OnSharedCluster
class PolicyRemediesIT {
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final Pattern SETS_POLICY = Pattern.compile("leveretctl set_(operator_)?policy");
    private static final String MANUAL_URL = "http://127.0.0.1:15672";
    private static final List<String> QUEUES =
            List.of("orders", "orders.eu", "jobs.mail", "ha.jobs", "reports.daily", "work");

    /** Their examples also connect to other hosts or start nodes, so only the line with the policy is run. */
    private static final List<String> PARTIAL_PAGES =
            List.of("docs/operating/federation.md", "docs/operating/recovery.md");

    private Cluster cluster;
    private MirroredQueues queues;

    @BeforeEach
    void start() throws Exception {
        cluster = Cluster.shared();
        // This name loses every tie, so an example that replaces the mirroring is noticed.
        cluster.policy("zz-ha-all", ".*", HA_ALL);
        queues = new MirroredQueues(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        queues.close();
        for (JsonNode policy : cluster.get("/api/operator-policies/%2F")) {
            cluster.api(
                    "DELETE",
                    "/api/operator-policies/%2F/" + policy.path("name").asString(),
                    "");
        }
    }

    static List<Arguments> examples() throws IOException {
        List<Arguments> examples = new ArrayList<>();
        try (Stream<Path> files = Files.walk(BrokerCluster.HOME.resolve("docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                String name = BrokerCluster.HOME.relativize(page).toString();
                SHELL_BLOCK
                        .matcher(Files.readString(page))
                        .results()
                        .map(block -> block.group(1))
                        .flatMap(block -> PARTIAL_PAGES.contains(name) ? block.lines() : Stream.of(block))
                        .filter(SETS_POLICY.asPredicate())
                        .forEach(script -> examples.add(Arguments.of(name, script)));
            }
        }
        return examples;
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("examples")
    void anExampleOfTheManualLosesNoMirrorAndNoMessage(String page, String script) throws Exception {
        queues.fill(QUEUES.toArray(String[]::new));

        run(script);

        Map<String, String> movedTo = Map.of();
        if (page.equals("docs/operating/failed-messages.md")) {
            queues.startFailingConsumer("jobs.mail");
            movedTo = Map.of("jobs.mail", "failed");
        } else if (script.contains("dead-letter-reasons")) {
            String reject = "{'count':" + MESSAGES + ",'ackmode':'reject_requeue_false','encoding':'auto'}";
            assertThat(cluster.api("POST", "/api/queues/%2F/work/get", reject).status())
                    .isEqualTo(200);
            movedTo = Map.of("work", "work.failed");
        } else if (page.equals("docs/reference/dead-lettering.md")) {
            // A new TTL applies only to later messages, which expire when they reach the head.
            queues.assertHolds("work", MESSAGES, 2);
            cluster.api("DELETE", "/api/queues/%2F/work/contents", "");
            queues.fill("work");
            movedTo = Map.of("work", "work.failed");
        }
        for (String queue : QUEUES) {
            queues.assertHolds(movedTo.getOrDefault(queue, queue), MESSAGES, 2);
            if (movedTo.containsKey(queue)) {
                queues.assertHolds(queue, 0, 2);
            }
        }
    }

    private void run(String script) throws Exception {
        assertThat(script.replace(MANUAL_URL, ""))
                .as("an example for another host")
                .doesNotContain("://");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script.replace(MANUAL_URL, cluster.adminUrl()))
                .redirectErrorStream(true);
        shell.environment().putAll(cluster.commandEnvironment(1));
        shell.environment().put("no_proxy", "127.0.0.1");
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** The remedies that are given in prose. Those named zz-ha-all edit the mirroring policy. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            disk alert     | cap       | queues        | {"inherit":true,"max-length-bytes":1,"overflow":"reject-publish"}
            unused queues  | unused    | queues        | {"inherit":true,"expires":3600000}
            import report  | limit     | quorum_queues | {"inherit":true,"delivery-limit":20,"dead-letter-exchange":"amq.fanout"}
            promotion      | zz-ha-all | queues        | {"ha-mode":"all","ha-promote-on-failure":"when-synced"}
            delivery limit | zz-ha-all | queues        | {"ha-mode":"all","delivery-limit":5,"delayed-retry-type":"disabled"}
            """)
    void aRemedyLosesNoMirrorAndNoMessage(String remedy, String name, String applyTo, String definition)
            throws Exception {
        queues.fill("orders");

        Cluster.Output output = cluster.ctl(1, "set_policy", "--apply-to", applyTo, name, ".*", definition);

        assertThat(output.code()).as(remedy).isZero();
        assertThat(output.err()).doesNotContain("classic queues skip");
        queues.assertHolds("orders", MESSAGES, 2);
    }

    @Test
    void theCliNamesTheKeyThatADeliveryLimitNeeds() throws Exception {
        Cluster.Output output =
                cluster.ctl(1, "set_policy", "zz-ha-all", ".*", "{\"ha-mode\":\"all\",\"delivery-limit\":5}");

        assertThat(output.err()).contains("classic queues skip", "Add delayed-retry-type, with the value disabled");
    }
}
