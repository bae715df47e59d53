package io.leveret.node.crosscluster;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BinaryKeyCopyTest extends TwoClusters {
    @Test
    void eachClusterStoresABinaryKeyOnlyWithItsFeatureFlag() throws Exception {
        String flag = Feature.BINARY_ROUTING_KEYS.flag();
        String restore =
                "{'restore':1,'first':1,'messages':[{'exchange':'','key':'????','key_base64':'tqm1pQ==','properties':'EAAC','body':[]}]}";
        declare(channel(first), "orders", Map.of());
        follow(second, first);

        assertThat(ask(first, "POST", "/backup/$/orders/restore", restore).body())
                .contains(flag);
        first.define(FeatureFlags.changeToEnable(flag));
        expect(200, ask(first, "POST", "/backup/$/orders/restore", restore));

        awaitReason(second, flag);
        assertThat(length(second, "orders")).isZero();
        second.define(FeatureFlags.changeToEnable(flag));
        caughtUp(second);

        assertThat(ok(second, "POST", "/queues/$/orders/browse", "{'count':1,'truncate':1}")
                        .findValuesAsString("routing_key"))
                .containsExactly("Not UTF-8, base64 is: tqm1pQ==");
    }
}
