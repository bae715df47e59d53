package io.leveret.node.bridge.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class DefinitionChangeFilterTest {
    private static final String QUEUE = "'queues':[{'vhost':'/','name':'q'}]";
    private static final String BINDING =
            "'bindings':[{'vhost':'/','source':'e','destination':'q','destination_type':'queue','routing_key':'k'}]";

    private final DefinitionChangeFilter later = new DefinitionChangeFilter(false);

    /** Single quotes stand for double ones. */
    private static JsonNode file(String... members) {
        return JsonMapper.shared().readTree(("{" + String.join(",", members) + "}").replace('\'', '"'));
    }

    private JsonNode round(JsonNode there, JsonNode here) {
        JsonNode wanted = later.selectChanges(there, here);
        later.completeRound(there, List.of());
        return wanted;
    }

    @Test
    void rollbackOmitsSharedSubscriptions() {
        JsonNode source = file(
                "'queues':[{'name':'mqtt-shared-g/t'},{'name':'mqtt-shared-jobs'}]",
                "'bindings':[{'source':'amq.topic','destination':'mqtt-shared-g/t'}]");
        assertThat(new DefinitionChangeFilter(true).selectChanges(source, file()))
                .isEqualTo(file("'queues':[{'name':'mqtt-shared-jobs'}]"));
    }

    @Test
    void rollbackCopiesASubscriptionOnceAndWithoutItsArguments() {
        String binding = "'bindings':[{'destination':'mqtt-subscription-cqos1','arguments':{%s}}]";
        JsonNode source = file(binding.formatted("'x-binding-key':'a.b','x-mqtt-filter':'a.b'"));
        JsonNode resumed = file(binding.formatted("'x-binding-key':'a.b'"));
        DefinitionChangeFilter rollback = new DefinitionChangeFilter(true);

        assertThat(rollback.selectChanges(source, resumed)).isEmpty();
        assertThat(rollback.selectChanges(source, file())).isEqualTo(file(binding.formatted("")));
        rollback.completeRound(source, List.of());
        assertThat(rollback.selectChanges(source, file())).isEmpty();
        assertThat(round(source, file())).isEqualTo(source);
    }

    @Test
    void omitsTheExchangeOfAnEarlierRollback() {
        JsonNode source = file(
                "'exchanges':[{'name':'leveret-migration-mqtt'}]",
                "'bindings':[{'source':'leveret-migration-mqtt','destination':'mqtt-subscription-cqos1'}]");
        assertThat(round(source, file())).isEmpty();
    }

    @Test
    void aBindingFollowsOnceButAQueueAlways() {
        JsonNode there = file(QUEUE, BINDING);
        assertThat(round(there, file(QUEUE))).isEqualTo(file(BINDING));
        assertThat(round(there, file(QUEUE))).as("a client here has unbound").isEmpty();
        assertThat(round(there, file())).isEqualTo(there);
    }

    @Test
    void aChangeThereFollowsAndAChangeHereStays() {
        JsonNode first = file("'users':[{'name':'u','password_hash':'1'}]");
        JsonNode here = file("'users':[{'name':'u','password_hash':'changed here'}]");
        JsonNode second = file("'users':[{'name':'u','password_hash':'2'}]");
        assertThat(round(first, here)).isEmpty();
        assertThat(round(first, here)).isEmpty();
        assertThat(round(second, here)).isEqualTo(second);
    }

    @Test
    void revokedRightsDoNotComeBackWhenAnotherNodeTakesOver() {
        String old = "{'vhost':'/','user':'u'}";
        String inNewVhost = "{'vhost':'new','user':'admin'}";
        JsonNode there = file("'users':[{'name':'u'}]", "'permissions':[" + old + "," + inNewVhost + "]");
        JsonNode here = file("'vhosts':[{'name':'/'}]");
        assertThat(round(there, here)).isEqualTo(file("'permissions':[" + inNewVhost + "]"));
        assertThat(round(there, here)).isEmpty();
    }

    @Test
    void whatWasLeftOutIsTriedAgain() {
        JsonNode there = file(BINDING);
        later.completeRound(
                there, later.selectChanges(there, file()).path("bindings").values());
        assertThat(round(there, file())).isEqualTo(there);
    }

    @Test
    void shovelsAndTheTestQueueDoNotFollow() {
        assertThat(round(
                        file(
                                "'parameters':[{'vhost':'/','component':'shovel','name':'s'}]",
                                "'queues':[{'vhost':'/','name':'leveret-migration-test'}]"),
                        file()))
                .isEmpty();
    }
}
