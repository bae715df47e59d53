package io.leveret.node.control.definitions;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.DefinitionsPlan;
import io.leveret.node.control.http.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a plan and an import do with fields that are removed, omitted or unknown, and which notes they add. */
class PlanFieldsTest extends PlanTestBase {
    @AfterEach
    void cleanUp() {
        node.ask("DELETE", "/users/u", "");
        post("/definitions", vhost("'protected_from_deletion':false"));
    }

    private static String user(String fields) {
        return "{'users':[{'name':'u'," + fields + "}]}";
    }

    private static String vhost(String fields) {
        return "{'vhosts':[{'name':'v'," + fields + "}]}";
    }

    private static int logIn() {
        return post("/authenticate", "{'username':'u','password':'secret','peer_host':'127.0.0.1'}")
                .status();
    }

    @Test
    void liftsLimitThatTheFileRemoves() {
        converge("", user("'limits':{'max-connections':1,'max-channels':2}"));
        String file = user("'limits':{'max-channels':2}");

        assertThat(dryRun("", file).remarks()).singleElement().asString().contains("it keeps max-connections");
        assertThat(changedFields(converge("", file))).containsExactly("- limits.max-connections: 1");
        assertThat(converge("", user("'tags':[]")).unmanaged())
                .contains("the limits of user 'u', which the file omits. To lift them, set limits to {}");
        assertThat(converge("", user("'limits':5")).changes()).isEmpty();
        assertThat(changedFields(converge("", user("'limits':{}")))).containsExactly("- limits.max-channels: 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ",'password':null", ",'pasword':'x'", ",'hashing_algorithm':'rabbit_password_hashing_md5'"})
    void keepsPasswordThatTheFileOmits(String fields) {
        converge("", user("'password':'secret'"));

        DefinitionsPlan plan = converge("", user("'tags':'management'" + fields));

        assertThat(changedFields(plan)).containsExactly("~ tags: [] -> [\"management\"]");
        assertThat(plan.unmanaged()).anyMatch(line -> line.startsWith("the password of user 'u'"));
        assertThat(logIn()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'password':''", "'password_hash':''"})
    void showsRemovalOfPassword(String field) {
        converge("", user("'password':'secret'"));

        DefinitionsPlan plan = converge("", user(field));

        assertThat(changedFields(plan)).containsExactly("~ password_hash: (hidden) -> (no password)");
        assertThat(logIn()).isEqualTo(401);
    }

    @Test
    void importRemovesOmittedPasswordLikeRabbitMqAndSaysSo() {
        converge("", user("'password':'secret'"));

        assertThat(dryRun("", user("'tags':[]")).remarks())
                .singleElement()
                .asString()
                .contains("its password is removed");
        expect(204, post("/definitions", user("'tags':[]")));
        assertThat(logIn()).isEqualTo(401);
    }

    @Test
    void addsAndRemovesDefaultQueueTypeOfVhostWithQueues() {
        String file = "{'queues':[{'vhost':'v','name':'q','durable':true}],'vhosts':[{'name':'v','metadata':{%s}}]}";
        converge("", file.formatted(""));

        assertThat(changedFields(converge("", file.formatted("'default_queue_type':'quorum'"))))
                .containsExactly("+ default_queue_type: \"quorum\"");
        assertThat(dryRun("", vhost("'metadata':{}")).summary()).isEqualTo("1 unchanged");
        assertThat(changedFields(converge("", file.formatted("")))).containsExactly("- default_queue_type: \"quorum\"");
    }

    @Test
    void keepsDefaultQueueTypeOnWhichTheFileRelies() {
        String file = "{'queues':[{'vhost':'v','name':'q','durable':true}],'vhosts':[{'name':'v','metadata':{%s}}]}";
        converge("", file.formatted("'default_queue_type':'quorum'"));

        DefinitionsPlan plan = plan("", file.formatted(""));

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.unmanaged()).anyMatch(line -> line.contains("the default queue type of vhost 'v'"));
    }

    @Test
    void namesSettingsOfVhostThatTheFileOmits() {
        converge(
                "",
                vhost(
                        "'description':'d','default_queue_type':'quorum','protected_from_deletion':true,'limits':{'max-queues':9}"));

        DefinitionsPlan plan = plan("", vhost("'limits':{}"));

        assertThat(plan.changes()).isEmpty();
        assertThat(String.join("\n", plan.unmanaged()))
                .contains(
                        "the description and tags of vhost 'v'",
                        "the default queue type of vhost 'v'",
                        "the deletion protection of vhost 'v'",
                        "1 vhost that the file lacks: '/'",
                        "1 parameter in vhost 'v' that the file lacks: 'vhost-limits/limits'");
    }

    @Test
    void namesObjectsThatAreNotPruned() {
        load("{'queues':[{'name':'a'},{'name':'b'},{'name':'reply','auto_delete':true}],'exchanges':[{'name':'x'}]}");

        assertThat(plan("/v", "{'queues':[]}").unmanaged())
                .containsExactly(
                        "2 queues in vhost 'v' that the file lacks: 'a', 'b'. To remove, prune queues",
                        "1 temporary queue or exchange in vhost 'v', with its bindings",
                        "exchanges, because the file has no such list");
    }

    @Test
    void textValueIsNoChange() {
        load(policy("p", "'inherit':true,'max-length':1"));

        assertThat(plan("/v", policy("p", "'inherit':'true','max-length':1")).changes())
                .isEmpty();
        assertThat(changedFields(converge("/v", policy("p", "'inherit':'true','max-length':2"))))
                .containsExactly("~ definition.max-length: 1 -> 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'args' is ignored. Did you mean arguments? | 'queues':[{'vhost':'v','name':'q','args':{}}]
            Move x-expires into arguments | 'queues':[{'vhost':'v','name':'q','x-expires':5}]
            'options', 'exclusive' are ignored | 'queues':[{'vhost':'v','name':'q','options':{},'exclusive':true}]
            although its type is 'qorum' | 'queues':[{'vhost':'v','name':'q','type':'qorum'}]
            'kind' | 'exchanges':[{'vhost':'v','name':'x','kind':'topic'}]
            cannot be changed | 'exchanges':[{'vhost':'v','name':'amq.topic','type':'fanout'}]
            'key' | 'bindings':[{'vhost':'v','source':'amq.topic','destination':'amq.fanout','destination_type':'exchange','key':'k'}]
            Move ha-mode into definition | 'policies':[{'vhost':'v','name':'p','pattern':'','definition':{'expires':9},'ha-mode':'all'}]
            apply-to is misspelt | 'policies':[{'vhost':'v','name':'p','pattern':'','definition':{'expires':9},'apply_to':'queues'}]
            'value.prio' | 'parameters':[{'vhost':'v','component':'operator_policy','name':'o','value':{'pattern':'','prio':1,'definition':{'expires':9}}}]
            Did you mean tags? | 'users':[{'name':'u','tag':'administrator'}]
            always hashed with SHA-256 | 'users':[{'name':'u','password':'p','hashing_algorithm':'rabbit_password_hashing_sha512'}]
            'tracing' | 'vhosts':[{'name':'v','tracing':true}]
            'metadata.owner' | 'vhosts':[{'name':'v','metadata':{'owner':'x'}}]
            metadata.description is ignored | 'vhosts':[{'name':'v','description':'a','metadata':{'description':'b'}}]
            parameter differs | 'vhosts':[{'name':'v','limits':{'max-queues':1}}],'parameters':[{'vhost':'v','component':'vhost-limits','name':'limits','value':{'max-queues':2}}]
            'manage' | 'permissions':[{'vhost':'v','user':'guest','configure':'','write':'','read':'','manage':''}]
            'configure' | 'topic_permissions':[{'vhost':'v','user':'guest','exchange':'x','configure':'','write':'','read':''}]
            'vhost' | 'global_parameters':[{'name':'g','value':1,'vhost':'v'}]
            shovels: skipped: this section is unknown | 'shovels':[]
            limits: skipped | 'limits':{'max-queues':1}
            """)
    void namesWhatItIgnores(String note, String section) {
        String file = "{" + section + "}";

        assertThat(plan("", file).notes()).anyMatch(line -> line.contains(note));
        assertThat(dryRun("", file).remarks()).anyMatch(line -> line.contains(note));
    }

    @Test
    void countsNotesThatItDoesNotList() {
        String queues = IntStream.range(0, 1_005)
                .mapToObj(i -> "{'name':'q" + i + "','args':{}}")
                .collect(Collectors.joining(","));

        assertThat(plan("/v", "{'queues':[" + queues + "]}").notes())
                .hasSize(1_001)
                .endsWith("objects with notes that are not listed: 5");
    }

    @Test
    void knowsTheFieldsOfExportsAndComments() throws Exception {
        assertThat(plan("/v", """
                {'rabbit_version':'4.1.0','rabbitmq_version':'4.1.0','product_name':'RabbitMQ','product_version':'4.1.0',
                 'rabbitmq_definition_format':'single_virtual_host','original_vhost_name':'v','explanation':'e','limits':{},
                 'description':'','metadata':{'description':'','tags':[],'default_queue_type':'classic'},
                 '$schema':'s','queues':[{'name':'q','type':'classic','_comment':'c'}]}""").notes()).isEmpty();
        for (String name : "01-mirrored-3.8 02-classic-queues-3.13 04-default-queue-type 12-parameters 13-openstack"
                .split(" ", -1)) {
            String text = Files.readString(Path.of("src/test/resources/definitions", name + ".json"));
            var reply = node.ask("POST", "/definitions?dry-run=true", text);
            expect(200, reply);
            assertThat(Json.MAPPER.readTree(reply.body()).findValues("notes").toString())
                    .as(name)
                    .doesNotContain("unknown", "ignored");
        }
    }

    @Test
    void notesDescribeTheStateAfterPruning() {
        load("{'queues':[{'name':'q'}]}");
        load(policy("old", "'ha-mode':'all'"));
        String export = node.get("/definitions/v").body();

        assertThat(plan("/v?prune=policies", export.replace("old", "new")).notes())
                .isEmpty();
        for (String target : new String[] {"/v", "/v?prune=policies"}) {
            assertThat(plan(target, "{'policies':[],'queues':[{'name':'q'},{'name':'q2'}]}")
                            .notes())
                    .isEmpty();
        }
        assertThat(dryRun("/v", "{'policies':[],'queues':[{'name':'q'}]}").remarks())
                .isEmpty();
    }

    @Test
    void comparesWithRabbitMqOnlyWhatMovesFromThere() {
        String file = """
                'queues':[{'name':'q'},{'name':'raft','durable':true,'type':'quorum'}],
                'policies':[{'name':'ha','pattern':'q','definition':{'ha-mode':'all'}},
                 {'name':'safe','pattern':'q','priority':1,'definition':{'dead-letter-strategy':'at-least-once'}}]}""";
        String export = "{'product_name':'RabbitMQ'," + file;

        assertThat(plan("/v", "{" + file).notes()).isEmpty();
        assertThat(converge("/v", export).notes()).anyMatch(note -> note.contains("it loses its mirrors"));
        assertThat(plan("/v", export).notes()).isEmpty();
    }
}
