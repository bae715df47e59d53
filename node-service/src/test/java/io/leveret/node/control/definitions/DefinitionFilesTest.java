package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.json.LenientJson;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.ImportedObject;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Imports files in the shapes that RabbitMQ 3.5 to 3.13 export and that people write, each into an empty broker. */
class DefinitionFilesTest {
    private static final Path FILES = Path.of("src/test/resources/definitions");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void empty() {
        List<DefinitionChange> changes = new ArrayList<>();
        image().vhosts().keySet().forEach(each -> changes.add(new DefinitionChange.DeleteVhost(each)));
        image().users().keySet().forEach(each -> changes.add(new DefinitionChange.DeleteUser(each)));
        image().globalParameters()
                .keySet()
                .forEach(each -> changes.add(new DefinitionChange.DeleteGlobalParameter(each)));
        changes.forEach(
                each -> node.broker().store().submit(each).toCompletableFuture().join());
        expect(201, node.ask("PUT", "/vhosts/%2F", "{}"));
    }

    private static DefinitionsImage image() {
        return node.broker().store().image();
    }

    /** @param source the name of a file, or its text */
    private static Reply post(String query, String source) throws Exception {
        String text = source.startsWith("{") ? source : Files.readString(FILES.resolve(source + ".json"));
        return node.ask("POST", "/definitions" + query, JSON.writeValueAsString(LenientJson.read(text)));
    }

    private static ImportReport report(Reply reply) {
        expect(200, reply);
        return JSON.readValue(reply.body(), ImportReport.class);
    }

    private static ImportReport load(String source) throws Exception {
        return report(post("?report=true", source));
    }

    private static String remarks(String source) throws Exception {
        return String.join("\n", load(source).remarks());
    }

    private static JsonNode export() {
        return JSON.readTree(node.get("/definitions").body());
    }

    private static QueueDefinition queue(String vhost, String name) {
        return image().queue(QueueName.of(vhost, name));
    }

    private static EffectivePolicy policy(String vhost, String name) {
        return new PolicyMatcherCache().forQueue(image(), queue(vhost, name));
    }

    private static int logIn(String user, String password) {
        return node.ask(
                        "POST",
                        "/authenticate",
                        JSON.writeValueAsString(
                                Map.of("username", user, "password", password, "peer_host", "127.0.0.1")))
                .status();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            01-mirrored-3.8        | 30 created, 1 unchanged
            02-classic-queues-3.13 | 16 created, 1 updated
            03-quorum-and-stream   | 2 skipped, 2 changed, 8 created, 1 unchanged
            04-default-queue-type  | 1 changed, 7 created
            05-plugin-exchanges    | 11 created, 1 unchanged
            06-byte-order-mark     | 4 created
            07-commas-and-comments | 6 created
            08-backslashes         | 6 created, 1 unchanged
            10-minimal             | 3 created
            11-passwords           | 12 created, 1 unchanged
            13-openstack           | 28 created, 1 updated, 4 unchanged
            """)
    void aFileIsImportedAsItsDryRunSaysAndSurvivesAnExport(String file, String summary) throws Exception {
        JsonNode before = export();
        ImportReport dry = report(post("?dry-run=true", file));
        assertThat(dry.summary()).isEqualTo(summary);
        assertThat(dry.isImported()).isFalse();
        assertThat(export()).isEqualTo(before);
        assertThat(load(file).objects()).isEqualTo(dry.objects());
        JsonNode exported = export();
        assertThat(load(file).counts().keySet()).isSubsetOf("unchanged", "skipped");
        assertThat(export()).isEqualTo(exported);
        empty();
        expect(204, post("", exported.toString()));
        assertThat(export()).isEqualTo(exported);
    }

    @Test
    void policiesThatCostMirrorsAreNoted() throws Exception {
        ImportReport report = load("01-mirrored-3.8");
        assertThat(report.effects())
                .anyMatch(effect ->
                        effect.has(Behaviour.POLICY_TIE) && effect.names().contains("ha-nodes"));
        assertThat(String.join("\n", report.remarks()))
                .contains(
                        "may lose its mirrors", "does not have: rabbit@mq-a, rabbit@mq-b", "x-ha-policy has no effect");
        String tie = "'dead-letters' and 'ha-nodes' have the same priority";
        assertThat(report.remarks()).noneMatch(line -> line.contains(tie));
        assertThat(remarks("01-mirrored-3.8"))
                .as("unchanged policies have no effects")
                .contains(tie, "which have one copy");
        assertThat(policy("/", "archive.orders").mirroring().count()).isEqualTo(2);
    }

    @Test
    void anOperatorPolicyMirrorsAndLimits() throws Exception {
        ImportReport report = load("02-classic-queues-3.13");
        assertThat(String.join("\n", report.remarks()))
                .contains("x-queue-version has no effect", ": queue-version has no effect");
        assertThat(report.effects())
                .anyMatch(effect -> effect.has(Behaviour.POLICY_MATCHES_NOTHING)
                        && effect.names().contains("retries"));
        assertThat(policy("warehouse", "stock.pick.north").definition())
                .containsEntry("ha-mode", "all")
                .doesNotContainKey("ha-params")
                .containsEntry("ha-sync-mode", "automatic")
                .containsEntry("max-length", 500_000L)
                .containsEntry("overflow", "reject-publish")
                .containsEntry("consumer-timeout", 7_200_000L);
        assertThat(policy("warehouse", "stock.count").mirroring().count()).isEqualTo(2);
        load("{'vhosts': [{'name': 'warehouse'}]}");
        assertThat(image().vhost(new VhostName("warehouse")).tags()).containsExactly("production");
    }

    @Test
    void aStreamIsSkippedWithItsBinding() throws Exception {
        assertThat(remarks("03-quorum-and-stream"))
                .contains(
                        "skipped: Leveret does not support streams",
                        "skipped: no queue 'payment.log'",
                        "max-age has no effect");
        assertThat(queue("/", "payment.log")).isNull();
        assertThat(policy("/", "payment.refund").policy()).isEqualTo("quorum-limits");
        assertThat(policy("/", "payment.dead").policy()).isNull();
    }

    @Test
    void onlyNewDurableQueuesGetTheDefaultTypeOfTheirVhost() throws Exception {
        load("{'vhosts': [{'name': 'support'}], 'queues': [{'vhost': 'support', 'name': 'old', 'durable': true}]}");
        load("04-default-queue-type");
        String exported = export().toString();
        empty();
        load(exported);
        assertThat(image().queues(new VhostName("support")).values())
                .hasSize(4)
                .filteredOn(QueueDefinition::isQuorum)
                .containsExactly(queue("support", "tickets"));
        expect(200, "Help desk", node.get("/vhosts/support"));
        expect(200, "\"max-queues\":500", node.get("/vhost-limits/support"));
    }

    @Test
    void whatNeedsAMissingPluginIsSkipped() throws Exception {
        assertThat(load("""
                {'exchanges': [{'vhost': '/', 'name': 'dice', 'type': 'x-random'}],
                 'queues': [{'vhost': '/', 'name': 'q', 'arguments': {'x-queue-leader-locator': 'balanced'}}],
                 'parameters': [{'vhost': '/', 'component': 'sharding', 'name': 's', 'value': {}}],
                 'bindings': [{'vhost': '/', 'source': 'dice', 'destination': 'q', 'destination_type': 'queue'}]}
                """).summary()).isEqualTo("3 skipped, 1 created");
    }

    @Test
    void aMistypedTagIsPointedOut() throws Exception {
        assertThat(load("{'users': [{'name': 'a', 'password': 'p', 'tags': ['Administrator ', 'ours', 'monitoring']}]}")
                        .remarks())
                .singleElement()
                .asString()
                .contains("Did you mean administrator?");
    }

    @Test
    void usersKeepTheirPasswords() throws Exception {
        assertThat(load("11-passwords").remarks()).hasSize(2).allMatch(line -> line.contains("MD5 is weak"));
        load("06-byte-order-mark");
        Map.of(
                        "veteran",
                        "copper.kettle",
                        "oldtimer",
                        "brass.lantern",
                        "admin",
                        "hare-in-clover",
                        "archive",
                        "long-winter-coat",
                        "clerk",
                        "open-sesame-55",
                        "shop",
                        "Rüben&Kohl 7%")
                .forEach((user, password) ->
                        assertThat(logIn(user, password)).as(user).isEqualTo(200));
        assertThat(logIn("cert-only", "")).isEqualTo(401);
    }

    /** A dry run, because the shovels and links of this file would look for their hosts. */
    @Test
    void aShovelThatReadsAnotherVhostIsNoted() throws Exception {
        ImportReport report = report(post("?dry-run=true", "12-parameters"));
        assertThat(report.summary()).isEqualTo("21 created");
        assertThat(report.remarks()).anyMatch(line -> line.contains("has no queue 'sensor.old'. Write amqp:///plant"));
    }

    @Test
    void aRefusedFileNamesAllFaultsAndChangesNothing() throws Exception {
        JsonNode before = export();
        expect(400, "vhosts[1]: refused: no name (the field is undefined)", post("", "09-vhost-without-name"));
        Reply refused = post("", "14-not-a-hash");
        expect(400, "users[0].password_hash 'app': refused: not a hash", refused);
        expect(400, "vhost 'application' does not exist", refused);
        assertThat(export()).isEqualTo(before);
    }

    @Test
    void theExportOfAVhostThatExceedsItsQueueLimitCanBeRestored() throws Exception {
        load("{'vhosts': [{'name': 'full', 'limits': [['max-queues', 1]]}], 'queues': [{'vhost': 'full', 'name': 'a'},"
                + " {'vhost': 'full', 'name': 'b'}]}");
        JsonNode backup = export();
        expect(204, node.ask("DELETE", "/vhosts/full", ""));

        expect(204, node.ask("POST", "/definitions", backup.toString()));

        assertThat(export()).isEqualTo(backup);
        String queue = "'queues': [{'vhost': 'full', 'name': 'c'}]";
        expect(400, "queue limit", post("", "{" + queue + "}"));
        assertThat(export()).isEqualTo(backup);
        load("{'vhosts': [{'name': 'full', 'limits': {'max-queues': 3}}], " + queue + "}");
        expect(200, node.get("/queues/full/c"));
    }

    @Test
    void whoImportsGetsPermissionsInNewVhostsOnly() throws Exception {
        load("{'users': [{'name': 'ops', 'tags': 'administrator'}]}");
        expect(204, node.ask("POST", "/definitions", "{\"vhosts\":[{\"name\":\"/\"},{\"name\":\"new\"}]}", "ops"));
        expect(200, node.get("/permissions/new/ops"));
        expect(404, node.get("/permissions/%2F/ops"));
    }

    @Test
    void aLargeFileIsReportedAsASummary() throws Exception {
        String queues = IntStream.range(0, 20_000)
                .mapToObj(i -> "{'vhost': '/', 'name': 'q" + i + "'},")
                .collect(Collectors.joining());
        ImportReport report = report(
                post("?dry-run=true", "{'queues': [" + queues + "{'vhost': '/', 'name': 's', 'type': 'stream'}]}"));
        assertThat(report.summary()).isEqualTo("1 skipped, 20000 created");
        assertThat(report.objects()).extracting(ImportedObject::name).containsExactly("s");
    }

    @Test
    void theFilesOfAFolderCountAsOne(@TempDir Path files) throws Exception {
        assertThatThrownBy(() -> StartupDefinitions.read(files))
                .hasMessageContaining("a directory without *.json files");
        Files.writeString(files.resolve("a.json"), "{'queues': [{'vhost': 'shop', 'name': 'early'}]}");
        assertThatThrownBy(
                        () -> StartupDefinitions.read(files).load(node.broker().definitions()))
                .hasMessageContaining("a.json queues[0]");
        Files.copy(FILES.resolve("06-byte-order-mark.json"), files.resolve("b.json"));
        Files.writeString(files.resolve("c.json"), "{'users': [{'name': 'shop', 'password': 'last'}]}");
        StartupDefinitions.read(files).load(node.broker().definitions());
        assertThat(image().queues(new VhostName("shop"))).containsOnlyKeys("early", "bestellungen.größe-l");
        assertThat(logIn("shop", "last")).isEqualTo(200);
    }
}
