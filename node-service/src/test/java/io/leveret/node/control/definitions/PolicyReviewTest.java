package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.ImportReport;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An import and {@code migrate check} name the queues whose policy or mirrors differ from RabbitMQ. */
class PolicyReviewTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String HA = policy("ha", "queues", 0, "'ha-mode':'all'");
    private static final String SAFE = policy("safe", "queues", 1, "'dead-letter-strategy':'at-least-once'");
    private static final String CLASSIC = "{'vhost':'v','name':'classic','durable':true}";
    private static final String QUORUM = "{'vhost':'v','name':'quorum','durable':true,'type':'quorum'}";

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
    void emptyVhost() {
        node.ask("DELETE", "/vhosts/v", "");
        expect(201, node.ask("PUT", "/vhosts/v", "{}"));
    }

    private static String policy(String name, String applyTo, int priority, String keys) {
        return "{'vhost':'v','name':'%s','pattern':'','apply-to':'%s','priority':%d,'definition':{%s}}"
                .formatted(name, applyTo, priority, keys);
    }

    private static String file(String... policies) {
        return "{'policies':[" + String.join(",", policies) + "],'queues':[" + CLASSIC + "," + QUORUM + "]}";
    }

    /** Single quotes stand for double ones. */
    private static <T> T post(String path, String body, Class<T> type) {
        Reply reply = node.ask("POST", path, body.replace('\'', '"'));
        expect(200, reply);
        return JSON.readValue(reply.body(), type);
    }

    private static String imported(String file, String name) {
        return post("/definitions?dry-run=true", file, ImportReport.class).objects().stream()
                .filter(each -> each.name().equals(name))
                .flatMap(each -> each.notes().stream())
                .filter(note -> !note.startsWith("a quorum queue is"))
                .collect(Collectors.joining("; "));
    }

    private static MigrationFinding checked(String file, String name) {
        return post("/migration/check", "{'definitions':" + file + "}", MigrationReport.class).findings().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** What both say about a queue; empty for nothing. */
    private static String note(String file, String queue) {
        String note = imported(file, queue);
        MigrationFinding finding = checked(file, queue);
        assertThat(finding.note()).isEqualTo(note.isEmpty() ? null : note);
        assertThat(finding.result()).isEqualTo(note.isEmpty() ? MigrationFinding.SAME : MigrationFinding.DIFFERENT);
        return note;
    }

    private static Collection<String> observed(String file, String queues) {
        JsonNode json = JSON.readTree(file.replace('\'', '"'));
        return node.broker()
                .definitions()
                .planImport(DefinitionsFile.of(json), null)
                .differences(JSON.readTree(queues.replace('\'', '"')))
                .values();
    }

    private static String fileWithChineseQueue(String pattern) {
        return file(HA.replace("'pattern':''", "'pattern':'" + pattern + "'")).replace("'classic'", "'短信'");
    }

    @Test
    void namesQueuesThatAPatternMatchesOnOnlyOneBroker() {
        assertThat(note(fileWithChineseQueue("^\\\\w+"), "短信"))
                .isEqualTo(
                        "it loses its mirrors. No policy applies here instead of 'ha', because RabbitMQ matches"
                                + " non-ASCII names byte by byte, as Latin-1. Change the pattern of 'ha'. These keys differ: ha-mode");
        assertThat(note(fileWithChineseQueue("^..$"), "短信")).contains("none at the source", "byte by byte");
        for (String pattern : List.of("^\\\\w+$", "^短", ".*")) {
            assertThat(note(fileWithChineseQueue(pattern), "短信")).as(pattern).isEmpty();
        }
    }

    @Test
    void namesPermissionsAndExchangePoliciesThatMatchOtherNames() {
        String file = """
                {'queues':[{'vhost':'v','name':'短信'}],'exchanges':[{'vhost':'v','name':'订单','type':'topic'}],
                 'permissions':[{'vhost':'v','user':'guest','configure':'','write':'.*','read':'^\\\\w'}],
                 'policies':[{'vhost':'v','name':'ae','pattern':'^\\\\w','definition':{'alternate-exchange':'x'}}]}""";

        assertThat(note(file, "guest"))
                .contains("'read' matches the queues '短信'", "'read' matches the exchanges '订单'")
                .doesNotContain("write", "configure");
        assertThat(note(file, "ae")).contains("'pattern' matches the exchanges '订单'");
    }

    @Test
    void aClassicQueueThatLosesItsMirrorsIsNamedAndTheAdviceWorks() {
        assertThat(note(file(HA, SAFE), "classic"))
                .isEqualTo("it loses its mirrors. Policy 'safe' applies here instead of 'ha', because RabbitMQ skips a"
                        + " policy with dead-letter-strategy for classic queues. Set apply-to of 'safe' to"
                        + " quorum_queues. These keys differ: dead-letter-strategy, ha-mode");
        assertThat(note(file(HA, SAFE), "quorum")).isEmpty();
        assertThat(note(file(HA, SAFE.replace("queues", "quorum_queues")), "classic"))
                .isEmpty();
    }

    @Test
    void aFileWithoutQueuesNamesThePolicyAndTheQueuesOfThisCluster() {
        String file = "{'policies':[" + HA + "," + SAFE + "]}";
        assertThat(imported(file, "safe")).contains("those that match, and outranks the mirroring policy 'ha'");
        assertThat(imported(file, "ha")).isEmpty();
        expect(201, node.ask("PUT", "/queues/v/declared", "{}"));
        assertThat(imported(file, "safe")).contains("here it applies to 'declared'");
    }

    @Test
    void aQuorumQueueGetsTheOtherKeysOfAMirroringPolicy() {
        String limited = policy("ha", "all", 1, "'ha-mode':'all','max-length':5");
        assertThat(note(file(limited, policy("retry", "all", 0, "'delivery-limit':3")), "quorum"))
                .contains("'ha' applies here instead of 'retry'", "ha-mode for quorum queues", "to classic_queues")
                .endsWith("These keys differ: delivery-limit, max-length");
        assertThat(note(file(policy("age", "all", 0, "'max-age':'1D'")), "quorum"))
                .contains("'age' to streams");
        assertThat(note(file(HA), "quorum")).endsWith("Its settings stay the same");
        assertThat(note(file(limited.replace("to':'all", "to':'classic_queues")), "quorum"))
                .isEmpty();
    }

    @Test
    void anOperatorPolicyIsComparedToo() {
        String file =
                "{'policies':[],'queues':[" + CLASSIC + "," + QUORUM + "],'parameters':[{'vhost':'v','name':'cap',"
                        + "'component':'operator_policy','value':{'pattern':'','definition':{'ha-mode':'all','max-length':5}}}]}";
        assertThat(note(file, "quorum")).startsWith("operator policy 'cap' applies here, and none at the source");
        assertThat(note(file, "classic")).isEmpty();
        assertThat(imported(file, "cap")).contains("here it applies to 'quorum'");
    }

    @Test
    void aTieIsOpenUnlessTheSourceHasSettledIt() {
        String file = file(HA.replace("queues", "classic_queues"), policy("a-ttl", "all", 0, "'message-ttl':5"));
        assertThat(note(file, "classic")).startsWith("it may lose its mirrors").contains("'a-ttl' or 'ha'");
        assertThat(observed(file, "[{'vhost':'v','name':'classic','policy':'a-ttl'}]"))
                .isEmpty();
        assertThat(observed(file, "[{'vhost':'v','name':'classic','policy':'ha'}]"))
                .singleElement()
                .asString()
                .startsWith("it loses its mirrors")
                .contains("Leveret takes the first by name");
    }

    @Test
    void missingNodesCostMirrors() {
        String named = policy("ha", "classic_queues", 0, "'ha-mode':'nodes','ha-params':['rabbit1@localhost','r@old']");
        assertThat(note(file(named), "classic"))
                .startsWith("it loses its mirrors")
                .contains("does not have: r@old.");
        assertThat(observed(file(HA), "[{'vhost':'v','name':'classic','slave_nodes':['b','c']}]"))
                .contains("its replicas drop from 3 to 1, the number of data nodes here. Add nodes first");
    }

    @Test
    void aPolicyOfThisClusterMayOutrankThoseOfTheFile() {
        expect(
                201,
                node.ask(
                        "PUT",
                        "/policies/v/own",
                        "{\"pattern\":\"\",\"priority\":9,\"definition\":{\"expires\":9000}}"));
        assertThat(note(file(HA), "classic")).contains("it loses its mirrors", "'own'", "that the source lacks");
        assertThat(note("{'queues':[" + CLASSIC + "]}", "classic")).isEmpty();
    }

    @Test
    void aPolicyThatCannotMoveOrIsSkippedHereTakesItsMirrorsAlong() {
        assertThat(checked(file(policy("ha", "all", 0, "'ha-mode':'all','shards-per-node':2")), "classic")
                        .note())
                .contains("it loses its mirrors", "'ha' cannot be imported");
        assertThat(note(file(policy("ha", "all", 0, "'ha-mode':'all','stream-filter-size-bytes':32")), "classic"))
                .contains("it loses its mirrors", "Leveret skips a policy with stream-filter-size-bytes");
    }

    @Test
    void anExportOfLeveretHasNoDifferences() {
        String file = "{'product_name':'Leveret'," + file(HA, SAFE).substring(1);
        assertThat(note(file, "classic") + note(file, "quorum") + imported(file, "safe"))
                .isEmpty();
    }

    @Test
    void manyQuorumQueuesDoNotHideALostMirror() {
        String many = IntStream.range(0, 1_100)
                .mapToObj(i -> QUORUM.replace("'name':'quorum'", "'name':'q" + i + "'"))
                .collect(Collectors.joining(","));
        assertThat(imported(file(HA, SAFE).replace(QUORUM, many), "classic")).startsWith("it loses its mirrors");
    }
}
