package io.leveret.node.control;

import static io.leveret.node.server.ControlFixture.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.leveret.model.UserName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlFixture.Reply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * The rights of work that outlasts its request. The policymaker {@code pm} belongs to the vhost {@code tenant}, and the
 * queue {@code salaries} of the vhost {@code payroll} has a message that must stay there.
 */
@Timeout(180)
class BackgroundRightsMatrixTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String PM = "pm";
    private static final String SHOVEL = "/parameters/shovel/tenant/s";
    private static final String UPSTREAM = "/parameters/federation-upstream/tenant/u";
    private static final String TAKE =
            "'src-uri':'amqp:///payroll','src-queue':'salaries','dest-uri':'amqp:///tenant','dest-queue':'taken'";
    private static final String REFUSED = "refused for user 'pm'";
    /** A request of another test's migration can arrive after that test has ended, so each login counts apart. */
    private static final Set<String> LOGINS_SEEN = ConcurrentHashMap.newKeySet();

    private static ControlFixture node;
    /** The HTTP API of another cluster, which has an administrator to give. */
    private static HttpServer api;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> {
            String login =
                    exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
            LOGINS_SEEN.add(new String(Base64.getDecoder().decode(login), UTF_8));
            byte[] body = """
                    {"users":[{"name":"newcomer","password":"pw","tags":"administrator"}],
                     "permissions":[{"user":"newcomer","vhost":"tenant","configure":"","write":"","read":""}]}""".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        api.start();
    }

    @AfterAll
    static void stop() throws Exception {
        api.stop(0);
        node.close();
    }

    @BeforeEach
    void tenants() {
        ask("PUT", "/vhosts/tenant", "{}", "guest");
        ask("PUT", "/vhosts/payroll", "{}", "guest");
        tag("policymaker");
        grant("tenant", ".*", ".*");
        ask("PUT", "/queues/payroll/salaries", "{'durable':true}", "");
        ask("PUT", "/queues/tenant/taken", "{'durable':true}", "");
        paySalary();
    }

    @AfterEach
    void clear() {
        List.of("/vhosts/tenant", "/vhosts/payroll", "/users/pm").forEach(each -> ask("DELETE", each, "", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'src-queue':'salaries','dest-queue':'taken'    | salaries  | amq.default
            'src-queue':'salaries','dest-exchange':'amq.fanout' | salaries | amq.fanout
            'src-exchange':'amq.topic','dest-queue':'taken' | amq.topic | amq.default
            """)
    void toSaveAShovelTakesThePermissionsAtBothEnds(String ends, String read, String write) {
        String value =
                "{'value':{'src-uri':['amqp:///tenant','amqp:///payroll'],'dest-uri':'amqp:///tenant','paused':true,"
                        + ends + "}}";
        expect(400, "access to vhost 'payroll' " + REFUSED, ask("PUT", SHOVEL, value, PM));
        grant("payroll", "", "");
        expect(400, "'" + read + "' in vhost 'payroll' " + REFUSED, ask("PUT", SHOVEL, value, PM));
        grant("payroll", "", read);
        grant("tenant", "", read);
        expect(400, "'" + write + "' in vhost 'tenant' " + REFUSED, ask("PUT", SHOVEL, value, PM));
        grant("tenant", write, read);
        expect(201, ask("PUT", SHOVEL, value, PM));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'src-queue':'taken','dest-uri':'amqp:///payroll'                                        | vhost 'payroll'
            'src-queue':'amq.delayed.x','dest-uri':'amqp:///tenant'                                 | internal queue
            'src-queue':'taken','dest-uri':'amqp:///tenant','dest-publish-properties':{'user_id':'guest'} | user_id 'guest'
            """)
    void aShovelGivesNoOtherRight(String rest, String reason) {
        expect(400, reason, ask("PUT", SHOVEL, "{'value':{'src-uri':'amqp:///tenant'," + rest + "}}", PM));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"import", "import without authors", "import after deletion", "pause and resume", "same value"})
    void aShovelKeepsItsAuthor(String through) {
        grant("payroll", "", ".*");
        expect(201, ask("PUT", SHOVEL, "{'value':{" + TAKE + ",'paused':true}}", PM));
        ask("DELETE", "/permissions/payroll/pm", "", "");
        String export = node.get("/definitions/tenant").body().replace("\"paused\":true", "\"paused\":false");

        switch (through) {
            case "import" -> load(export);
            case "import without authors" -> load(export.replace("\"author\"", "\"unknown\""));
            case "import after deletion" -> {
                ask("DELETE", SHOVEL, "", "");
                load(export);
            }
            case "pause and resume" ->
                List.of("", ",'paused':true", "")
                        .forEach(each -> expect(204, ask("PUT", SHOVEL, "{'value':{" + TAKE + each + "}}", "guest")));
            default ->
                List.of("", "guest").forEach(each -> expect(204, ask("PUT", SHOVEL, "{'value':{" + TAKE + "}}", each)));
        }

        awaitIn("/shovels/tenant", "access to vhost 'payroll' " + REFUSED);
        assertThat(length("payroll/salaries")).isOne();
    }

    @Test
    void aRunningShovelStopsWithThePermissionAndTheOperatorCanTakeItOver() {
        grant("payroll", "", ".*");
        expect(201, ask("PUT", SHOVEL, "{'value':{" + TAKE + "}}", PM));
        soon().until(() -> length("tenant/taken") == 1 && length("payroll/salaries") == 0);

        grant("payroll", "", "");
        paySalary();

        awaitIn("/shovels/tenant", "queue 'salaries' in vhost 'payroll' " + REFUSED);
        assertThat(length("tenant/taken")).isOne();
        expect(204, ask("PUT", SHOVEL, "{'value':{" + TAKE + "}}", ""));
        soon().until(() -> length("tenant/taken") == 2);
    }

    @Test
    void onlyAnAdministratorFollowsDefinitions() {
        String link =
                "{'src-uri':'amqp://guest:guest@127.0.0.1:" + node.amqpPort + "/tenant','src-queue':'amq.standby',"
                        + "'dest-uri':'amqp:///tenant','src-definitions-uri':'http://follower:b@127.0.0.1:"
                        + api.getAddress().getPort() + "'}";

        expect(401, ask("PUT", SHOVEL, "{'value':" + link + "}", PM));

        // As an earlier release has stored it.
        load("{'parameters':[{'component':'shovel','name':'s','author':'pm','value':" + link + "}]}");

        awaitIn("/shovels/tenant", "src-definitions-uri, which is for administrators, " + REFUSED);
        assertThat(LOGINS_SEEN).doesNotContain("follower:b");
        expect(401, ask("DELETE", SHOVEL, "", PM));
        expect(401, ask("PUT", SHOVEL, "{'value':{" + TAKE + "}}", PM));

        tag("administrator");
        expect(204, ask("POST", "/shovels/tenant/s/restart", "", ""));
        awaitIn("/users", "newcomer");
        assertThat(LOGINS_SEEN).contains("follower:b");
    }

    @Test
    void anUpstreamTakesTheRightsOfItsAuthorAtBothEnds() {
        String upstream = "{'value':{'uri':'amqp:///payroll','queue':'salaries'}}";
        expect(400, "access to vhost 'payroll' " + REFUSED, ask("PUT", UPSTREAM, upstream, PM));
        grant("payroll", "", "");
        expect(201, ask("PUT", UPSTREAM, upstream, PM));
        federate("'federation-upstream':'u'");
        awaitIn("/federation-links/tenant", "queue 'salaries' in vhost 'payroll' " + REFUSED);

        grant("tenant", "", "");
        grant("payroll", "", ".*");
        String id = JSON.readTree(node.get("/federation-links/tenant").body())
                .path(0)
                .path("id")
                .asString();
        ask("POST", "/federation-links/tenant/" + id + "/restart", "", "");
        awaitIn("/federation-links/tenant", "exchange 'amq.default' in vhost 'tenant' " + REFUSED);

        tag("administrator");
        awaitIn("/federation-links/tenant", "\"running\"");
    }

    @Test
    void aSetDoesNotTurnTheUpstreamOfAnotherAuthorToAnotherQueue() {
        expect(201, ask("PUT", UPSTREAM, "{'value':{'uri':'amqp:///payroll','queue':'public'}}", ""));
        String set = "{'value':[{'upstream':'u','queue':'salaries'}]}";
        expect(201, ask("PUT", "/parameters/federation-upstream-set/tenant/mine", set, PM));
        federate("'federation-upstream-set':'mine'");
        awaitIn("/federation-links/tenant", "access to vhost 'payroll' " + REFUSED);
    }

    @Test
    void aMigrationStopsWhenItsAuthorIsNoAdministrator() {
        String other = "http://a:b@127.0.0.1:" + api.getAddress().getPort();
        List<String> brokers = List.of("amqp://guest:guest@127.0.0.1:" + node.amqpPort);
        node.define(new DefinitionChange.SetMigration(
                new Migration(other, brokers, false, List.of(), 0, List.of(), new Creator(new UserName(PM)))));
        try {
            awaitIn("/node/migration", "the migration, which is for administrators, " + REFUSED);
            expect(204, ask("POST", "/migration/drain", "{'pattern':'^none'}", "guest"));
            soon().untilAsserted(() -> assertThat(node.get("/node/migration").body())
                    .contains("waiting")
                    .doesNotContain(REFUSED));
        } finally {
            ask("DELETE", "/migration?force=true", "", "");
        }
    }

    @Test
    void aFailedDefinitionSyncNamesTheOtherClusterAndTheStatusButNoPassword() {
        api.createContext("/locked", exchange -> {
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        String other = "http://a:hidden@127.0.0.1:" + api.getAddress().getPort() + "/locked";
        List<String> brokers = List.of("amqp://guest:guest@127.0.0.1:" + node.amqpPort);
        node.define(new DefinitionChange.SetMigration(
                new Migration(other, brokers, false, List.of(), 0, List.of(), new Creator(new UserName("guest")))));
        try {
            assertThat(ask("POST", "/node/migration/follow", "", "").body())
                    .contains("definition sync from 127.0.0.1 failed: HTTP 401")
                    .doesNotContain("hidden");
        } finally {
            ask("DELETE", "/migration?force=true", "", "");
        }
    }

    /** The node of the queue's leader gets the request from another node, as the operator's. */
    @Test
    void aMoveThatIsHandedOverKeepsItsAuthor() {
        ask("PUT", "/queues/payroll/other", "{}", "");
        expect(
                401,
                ask("POST", "/queues/payroll/salaries/moves?author=pm", "{'action':'move','destination':'other'}", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            /parameters/vhost-limits/tenant/limits | {'max-queues':5}
            /global-parameters/cluster_name        | 'test'
            /global-parameters/internal_cluster_id | 'id'
            """)
    void aPolicymakerDoesNotChangeWhatOnlyAdministratorsMaySet(String path, String value) {
        assertThat(ask("PUT", path, "{'value':" + value + "}", "guest").status())
                .isIn(201, 204);
        expect(401, ask("PUT", path, "{'value':" + value + "}", PM));
        expect(401, ask("DELETE", path, "", PM));
    }

    @Test
    void noParameterRouteReachesTheInternalState() {
        ask("PUT", "/vhosts/tenant", "{'tracing':true}", "guest");
        node.define(FeatureFlags.changeToEnable("queue_backup"));

        for (String path : List.of(
                "/parameters/vhost-settings/tenant/settings",
                "/global-parameters/leveret-feature:queue_backup",
                "/global-parameters/leveret-migration")) {
            for (String user : List.of(PM, "")) {
                expect(404, ask("GET", path, "", user));
                assertThat(ask("PUT", path, "{'value':{}}", user).status()).isIn(400, 404);
                expect(404, ask("DELETE", path, "", user));
            }
        }
        load("{'parameters':[{'component':'vhost-settings','name':'settings','value':{'tracing':false}}]}");

        expect(200, "\"tracing\":true", node.get("/vhosts/tenant"));
        for (String each : List.of("/parameters", "/global-parameters", "/definitions")) {
            assertThat(node.get(each).body()).doesNotContain("vhost-settings", "leveret-feature");
        }
    }

    private static Reply ask(String method, String path, String body, String user) {
        return node.ask(method, path, body.replace('\'', '"'), user);
    }

    private static void tag(String tag) {
        ask("PUT", "/users/pm", "{'password':'pw','tags':'" + tag + "'}", "");
    }

    private static void grant(String vhost, String write, String read) {
        ask(
                "PUT",
                "/permissions/" + vhost + "/pm",
                "{'configure':'','write':'" + write + "','read':'" + read + "'}",
                "");
    }

    private static void load(String definitions) {
        expect(204, ask("POST", "/definitions/tenant", definitions, "guest"));
    }

    private static void federate(String definition) {
        expect(201, ask("PUT", "/policies/tenant/f", "{'pattern':'^taken$','definition':{" + definition + "}}", PM));
    }

    private static void paySalary() {
        String message = "{'routing_key':'salaries','payload':'','properties':{}}";
        expect(200, ask("POST", "/exchanges/payroll/amq.default/publish", message, ""));
    }

    private static int length(String queue) {
        return JSON.readTree(node.get("/queues/" + queue).body())
                .path("messages")
                .asInt(-1);
    }

    private static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60));
    }

    private static void awaitIn(String path, String text) {
        soon().untilAsserted(() -> assertThat(node.get(path).body()).contains(text));
    }
}
