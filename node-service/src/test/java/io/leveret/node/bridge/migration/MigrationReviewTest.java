package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MigrationFinding;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class MigrationReviewTest {
    private static final JsonMapper JSON = new JsonMapper();

    /** Single quotes stand for double ones. */
    private static JsonNode json(String text) {
        return JSON.readTree(text.replace('\'', '"'));
    }

    private static List<String> review(String definitions, String queues, String listeners) {
        return new MigrationReview(
                        json(definitions),
                        json(queues),
                        (kind, object) -> object.toString().matches(".*(x-unknown|stream).*") ? "unknown type" : null,
                        object -> Map.of("plain", "it loses its mirrors", "size", "no effect")
                                .get(object.path("name").asString("")),
                        "guest"::equals)
                .findings(json(listeners)).stream()
                        .map(MigrationReviewTest::shown)
                        .toList();
    }

    private static String shown(MigrationFinding finding) {
        return finding.kind() + " " + finding.name() + ": " + finding.result()
                + (finding.note() == null ? "" : ", " + finding.note());
    }

    @Test
    void tellsWhatBecomesOfEachQueue() {
        assertThat(review("""
                        {'policies':[{'vhost':'/','name':'ha','pattern':'^m','definition':{'ha-mode':'all'}},
                                     {'vhost':'/','name':'limit','pattern':'.','definition':{'delivery-limit':3}},
                                     {'vhost':'/','name':'size','pattern':'.','definition':{'target-group-size':3}}],
                         'queues':[{'vhost':'/','name':'plain','arguments':{}},
                                   {'vhost':'/','name':'quorum','arguments':{'x-queue-type':'quorum'}},
                                   {'vhost':'/','name':'log','arguments':{'x-queue-type':'stream'}}]}""", """
                        [{'vhost':'/','name':'plain','node':'rabbit@a','slave_nodes':['b'],'synchronised_slave_nodes':[]}]""", "[]"))
                .containsExactly(
                        "policies ha: same",
                        "policies limit: same",
                        "policies size: different, no effect",
                        "queues plain: different, it loses its mirrors; has mirrors there that are not synchronised. Synchronise it before its node"
                                + " rabbit@a stops",
                        "queues quorum: same",
                        "queues log: not possible, unknown type");
    }

    @Test
    void namesWhatCannotMove() {
        assertThat(review("""
                        {'users':[{'name':'guest'},{'name':'shop'}],
                         'parameters':[{'component':'shovel','vhost':'/','name':'s'}],
                         'exchanges':[{'vhost':'/','name':'later','type':'x-unknown'}]}""", "[]", "[{'protocol':'amqp'},{'protocol':'mqtt'},{'protocol':'stream'}]"))
                .containsExactly(
                        "listeners stream: not possible, its clients cannot move, because Leveret speaks AMQP 0-9-1, STOMP and MQTT only",
                        "users guest: different, replaces the user of this name here, with its password and tags",
                        "users shop: same",
                        "parameters s: different, is added when the migration is finished, so that it does not work twice",
                        "exchanges later: not possible, unknown type");
    }
}
