package io.leveret.model.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeRole;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares each view with a response from RabbitMQ 3.10.8. When a view reads and writes the response, every field must
 * keep its name and value. The lists in this class name the fields that Leveret leaves out or adds.
 */
class ViewsTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    /** Fields that describe RabbitMQ's runtime and storage. Leveret has no values for them. */
    private static final Set<String> LEFT_OUT = Set.of(
            "garbage_collection",
            "reductions",
            "reductions_details",
            "incoming",
            "deliveries",
            "release_series_support_status",
            "contexts",
            "ra_open_file_metrics",
            "cluster_links",
            "metrics_gc_queue_length");

    /** Counters of the Erlang runtime. */
    private static final Set<String> LEFT_OUT_STARTS =
            Set.of("gc_", "context_switches", "io_", "mnesia_", "msg_store_", "queue_index_");

    private static final Map<String, Set<String>> LEFT_OUT_IN = Map.of(
            "node.json",
            Set.of(
                    "connection_created",
                    "connection_closed",
                    "channel_created",
                    "channel_closed",
                    "queue_declared",
                    "queue_created",
                    "queue_deleted"));

    /** Fields that Leveret adds, for the copies of queues, the roles of nodes and the protection of vhosts. */
    private static final Set<String> ADDED = Set.of(
            "replication", "role", "version", "raft_leader", "paused", "leaders", "mirrors", "protected_from_deletion");

    static Stream<Arguments> views() {
        return Stream.of(
                Arguments.of("queue.json", QueueView.class),
                Arguments.of("queue-exclusive.json", QueueView.class),
                Arguments.of("connection.json", ConnectionView.class),
                Arguments.of("channel.json", ChannelView.class),
                Arguments.of("consumer.json", ConsumerView.class),
                Arguments.of("exchange.json", ExchangeView.class),
                Arguments.of("binding.json", BindingView.class),
                Arguments.of("vhost.json", VhostView.class),
                Arguments.of("user.json", UserView.class),
                Arguments.of("permission.json", PermissionView.class),
                Arguments.of("topic-permission.json", TopicPermissionView.class),
                Arguments.of("policy.json", PolicyView.class),
                Arguments.of("parameter.json", ParameterView.class),
                Arguments.of("global-parameter.json", GlobalParameterView.class),
                Arguments.of("vhost-limits.json", VhostLimitsView.class),
                Arguments.of("user-limits.json", UserLimitsView.class),
                Arguments.of("feature.json", FeatureView.class),
                Arguments.of("message.json", FetchedMessage.class),
                Arguments.of("node.json", NodeView.class),
                Arguments.of("overview.json", OverviewView.class),
                Arguments.of("definitions.json", DefinitionsView.class));
    }

    @ParameterizedTest
    @MethodSource("views")
    void viewsKeepTheNamesAndValuesOfRabbitMq(String file, Class<?> type) throws IOException {
        JsonNode known = captured(file);
        JsonNode ours = JSON.valueToTree(JSON.treeToValue(known, type));
        Set<String> differences = new TreeSet<>();
        compare("", known, ours, LEFT_OUT_IN.getOrDefault(file, Set.of()), differences);
        assertThat(differences).isEmpty();
    }

    @Test
    void onlyASingleExchangeHasIncomingAndOutgoing() {
        assertThat(exchange(null).has("outgoing")).isFalse();
        assertThat(exchange(List.of()).path("outgoing").toString()).isEqualTo("[]");
        assertThat(JSON.treeToValue(exchange(List.of()), ExchangeView.class).outgoing())
                .isEmpty();
    }

    private static JsonNode exchange(List<ExchangeView.Incoming> incoming) {
        return JSON.valueToTree(
                new ExchangeView("x", "/", "direct", true, false, false, Map.of(), null, null, null, incoming, null));
    }

    private static void compare(
            String path, JsonNode known, JsonNode ours, Set<String> leftOut, Set<String> differences) {
        if (known.isArray() && ours.isArray()) {
            for (int i = 0; i < known.size(); i++) {
                compare(path + "[" + i + "]", known.get(i), ours.path(i), leftOut, differences);
            }
            return;
        }
        if (!known.isObject() || !ours.isObject()) {
            if (!known.equals(ours) && !(known.isNumber() && known.asDouble() == ours.asDouble(Double.NaN))) {
                differences.add(path + ": " + known + " became " + ours);
            }
            return;
        }
        known.propertyStream().forEach(field -> {
            String name = field.getKey();
            if (!ours.has(name)) {
                if (!isLeftOut(path, name, leftOut)) {
                    differences.add(path + "." + name + " is gone");
                }
            } else {
                compare(path + "." + name, field.getValue(), ours.get(name), leftOut, differences);
            }
        });
        // RabbitMQ leaves out some fields where Leveret writes null.
        ours.propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !known.has(name)
                        && !ADDED.contains(name)
                        && !ours.get(name).isNull())
                .forEach(name -> differences.add(path + "." + name + " is new"));
    }

    private static boolean isLeftOut(String path, String name, Set<String> leftOut) {
        String plain = name.replace("_details", "");
        return LEFT_OUT.contains(name)
                || leftOut.contains(plain)
                || leftOut.contains(name)
                || LEFT_OUT_STARTS.stream().anyMatch(name::startsWith)
                || path.startsWith(".listeners") && name.equals("socket_opts")
                || path.contains("exchange_types") && name.equals("internal_purpose")
                || path.startsWith(".churn_rates") && name.endsWith("_details");
    }

    private static JsonNode captured(String file) throws IOException {
        try (InputStream stream = ViewsTest.class.getResourceAsStream("/views/" + file)) {
            return JSON.readTree(Objects.requireNonNull(stream, file));
        }
    }

    @Test
    void aRoleIsAWordAndAnUnknownOneDoesNotFail() {
        assertThat(JSON.writeValueAsString(List.of(NodeRole.values()))).isEqualTo("[\"broker\",\"witness\"]");
        assertThat(JSON.readValue("[\"witness\",\"later\"]", NodeRole[].class)).containsExactly(NodeRole.WITNESS, null);
    }
}
