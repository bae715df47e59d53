package io.leveret.node.bridge.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.AckMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpstreamReaderTest {
    private static final Map<String, Object> LEAST = Map.of("uri", "amqp://north");

    private static ParameterDefinition parameter(String component, Object value) {
        return new ParameterDefinition(new VhostName("/"), component, "north", value, null);
    }

    private static List<String> faults(String key, Object value) {
        Map<String, Object> changed = new HashMap<>(LEAST);
        changed.put(key, value);
        return UpstreamReader.validate(parameter(UpstreamReader.UPSTREAM, changed));
    }

    private static List<String> faultsOfSet(Object value) {
        return UpstreamReader.validate(parameter(UpstreamReader.SET, value));
    }

    @Test
    void defaultsAreThoseOfRabbitMq() {
        Upstream upstream = UpstreamReader.read(
                parameter(UpstreamReader.UPSTREAM, LEAST), Map.of(), new Upstream.LinkUsers(null, null, null));
        assertThat(upstream.prefetch()).isEqualTo(1000);
        assertThat(upstream.reconnectSeconds()).isEqualTo(5);
        assertThat(upstream.ackMode()).isEqualTo(AckMode.ON_CONFIRM);
        assertThat(upstream.maxHops()).isEqualTo(1);
        assertThat(upstream.exchange()).isNull();
        assertThat(upstream.queue()).isNull();
        assertThat(upstream.consumerTag()).isEqualTo("federation-link-north");
        assertThat(upstream.deletesQueues()).isTrue();
        assertThat(upstream.trustsUserIds()).isFalse();
    }

    @Test
    void aMemberOfASetMayChangeSettings() {
        Map<String, Object> value = Map.of("uri", List.of("amqp://a", "amqp://b"), "exchange", "x", "expires", 1000);
        Upstream upstream = UpstreamReader.read(
                parameter(UpstreamReader.UPSTREAM, value),
                Map.of("upstream", "north", "exchange", "y", "max-hops", 3),
                new Upstream.LinkUsers(null, null, null));
        assertThat(upstream.exchange()).isEqualTo("y");
        assertThat(upstream.maxHops()).isEqualTo(3);
        assertThat(upstream.addresses()).hasSize(2);
        assertThat(upstream.queueArguments()).containsEntry("x-expires", 1000);
    }

    @Test
    void eachWrongValueIsRefused() {
        assertThat(UpstreamReader.validate(parameter(UpstreamReader.UPSTREAM, Map.of())))
                .containsExactly("Key \"uri\" not found in north");
        assertThat(faults("uri", "http://north")).hasSize(1);
        assertThat(faults("uri", List.of())).containsExactly("uri must have at least one address");
        assertThat(faults("nosuch", 1)).containsExactly("Key \"nosuch\" is not known in north");
        assertThat(faults("ack-mode", "later")).singleElement().asString().contains("on-confirm");
        assertThat(faults("ack-mode", null)).singleElement().asString().contains("actually was null");
        assertThat(faults("prefetch-count", -1)).hasSize(1);
        assertThat(faults("trust-user-id", "yes")).hasSize(1);
        assertThat(faults("max-hops", 2)).isEmpty();
    }

    @Test
    void aSetIsAListOfNamedUpstreams() {
        assertThat(faultsOfSet(List.of(Map.of("upstream", "a"), Map.of("upstream", "b", "exchange", "x"))))
                .isEmpty();
        assertThat(faultsOfSet(List.of())).isEmpty();
        assertThat(faultsOfSet(List.of(Map.of("exchange", "x"))))
                .containsExactly("Key \"upstream\" not found in north");
        assertThat(faultsOfSet("a")).containsExactly("the value of an upstream set must be a list");
    }
}
