package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Commands that list queues, exchanges, bindings, connections, channels and consumers. */
public final class ListingVerbs {
    /** After this time the cluster has given up a silent node, and its queues have failed over or are down. */
    private static final int FIGURES_SECONDS_MAX = 15;

    private static final Set<String> QUEUE_COLUMNS = Set.of(
            "arguments",
            "auto_delete",
            "consumer_capacity",
            "consumer_utilisation",
            "consumers",
            "disk_reads",
            "disk_writes",
            "durable",
            "exclusive",
            "exclusive_consumer_pid",
            "exclusive_consumer_tag",
            "head_message_timestamp",
            "leader",
            "members",
            "memory",
            "message_bytes",
            "message_bytes_persistent",
            "message_bytes_ram",
            "message_bytes_ready",
            "message_bytes_unacknowledged",
            "messages",
            "messages_dead_lettering",
            "messages_persistent",
            "messages_ram",
            "messages_ready",
            "messages_ready_ram",
            "messages_unacknowledged",
            "messages_unacknowledged_ram",
            "mirror_pids",
            "name",
            "online",
            "owner_pid",
            "pid",
            "policy",
            "single_active_consumer_tag",
            "slave_pids",
            "state",
            "synchronised_mirror_pids",
            "synchronised_slave_pids",
            "type",
            "operator_policy",
            "effective_policy_definition",
            "fault");
    private static final Set<String> EXCHANGE_COLUMNS =
            Set.of("name", "type", "durable", "auto_delete", "internal", "arguments", "policy");
    private static final List<String> BINDING_COLUMNS =
            List.of("source_name", "source_kind", "destination_name", "destination_kind", "routing_key", "arguments");
    private static final Set<String> CONNECTION_COLUMNS = Set.of(
            "auth_mechanism",
            "channel_max",
            "channels",
            "client_properties",
            "connected_at",
            "frame_max",
            "host",
            "name",
            "peer_cert_issuer",
            "peer_cert_subject",
            "peer_cert_validity",
            "peer_host",
            "peer_port",
            "pid",
            "port",
            "protocol",
            "publish_memory",
            "publish_state",
            "recv_cnt",
            "recv_oct",
            "send_cnt",
            "send_oct",
            "send_pend",
            "ssl",
            "ssl_cipher",
            "ssl_hash",
            "ssl_key_exchange",
            "ssl_protocol",
            "state",
            "timeout",
            "user",
            "vhost",
            "node",
            "user_provided_name");
    private static final Set<String> CHANNEL_COLUMNS = Set.of(
            "acks_uncommitted",
            "confirm",
            "connection",
            "consumer_count",
            "global_prefetch_count",
            "messages_unacknowledged",
            "messages_uncommitted",
            "messages_unconfirmed",
            "name",
            "number",
            "pid",
            "prefetch_count",
            "transactional",
            "user",
            "vhost",
            "node");
    private static final Set<String> CONSUMER_COLUMNS = Set.of(
            "queue_name",
            "channel_pid",
            "consumer_tag",
            "ack_required",
            "prefetch_count",
            "active",
            "activity_status",
            "arguments");

    private ListingVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("list_bindings", Group.MONITORING, "Lists all bindings on a vhost", ListingVerbs::bindings)
                        .withColumns(BINDING_COLUMNS)
                        .withOptions(Option.VHOST),
                Verb.of("list_channels", Group.MONITORING, "Lists all channels in the node", ListingVerbs::channels)
                        .withColumns(CHANNEL_COLUMNS),
                Verb.of("list_connections", Group.MONITORING, "Lists client connections", ListingVerbs::connections)
                        .withColumns(CONNECTION_COLUMNS),
                Verb.of(
                                "list_stomp_connections",
                                Group.MONITORING,
                                "Lists STOMP connections",
                                ListingVerbs::stompConnections)
                        .withColumns(CONNECTION_COLUMNS),
                Verb.of("list_consumers", Group.MONITORING, "Lists all consumers for a vhost", ListingVerbs::consumers)
                        .withColumns(CONSUMER_COLUMNS)
                        .withOptions(Option.VHOST),
                Verb.of("list_exchanges", Group.MONITORING, "Lists exchanges", ListingVerbs::exchanges)
                        .withColumns(EXCHANGE_COLUMNS)
                        .withOptions(Option.VHOST),
                Verb.of("list_queues", Group.MONITORING, "Lists queues and their properties", ListingVerbs::queues)
                        .withColumns(QUEUE_COLUMNS)
                        .withOptions(
                                Option.VHOST,
                                Option.flag("--online", "Lists only the queues that are running"),
                                Option.flag("--offline", "Lists only the queues that are down or stopped"),
                                Option.flag("--local", "Lists only the queues whose leader is on the target node"),
                                Option.flag(
                                        "--internal",
                                        "Lists the broker's own queues instead: amq.standby and amq.delayed.*")),
                Verb.of(
                                "list_unresponsive_queues",
                                Group.MONITORING,
                                "Tests queues to respond within timeout. Lists those which did not respond",
                                ListingVerbs::unresponsive)
                        .withColumns(QUEUE_COLUMNS)
                        .withOptions(
                                Option.VHOST,
                                Option.ignored("--local", ""),
                                Option.ignored("--queue-timeout", "<milliseconds>")));
    }

    private static void rows(
            Invocation call, List<String> columns, JsonNode views, BiFunction<JsonNode, String, JsonNode> value) {
        Listing listing = new Listing(call, columns);
        for (JsonNode view : views) {
            Map<String, JsonNode> row = new HashMap<>();
            columns.forEach(column -> row.put(column, value.apply(view, column)));
            listing.add(row);
        }
        listing.printStream();
    }

    /** The list. It is empty for a vhost that does not exist, as in rabbitmqctl. */
    private static JsonNode ofVhost(Invocation call, String kind) {
        ControlClient.NodeResponse answer = call.client()
                .ask(
                        "GET",
                        PercentEncoding.path(kind, call.vhost()) + (call.has("internal") ? "?internal=true" : ""),
                        null);
        return answer.isMissing()
                ? ValueFormatter.NODES.arrayNode()
                : ControlClient.accepted(answer).body();
    }

    private static void queues(Invocation call) {
        List<String> columns = Listing.columns(call, List.of("name", "messages"), QUEUE_COLUMNS);
        Predicate<JsonNode> isShown = queue -> {
            boolean isAny = call.has("online") == call.has("offline");
            return (isAny || (isUp(queue) == call.has("online")))
                    && (!call.has("local") || queue.path("node").asString("").equals(call.node()));
        };
        // A paused node cannot ask the others, so it lists what it knows.
        Predicate<JsonNode> lacksFigures = queues -> columns.stream().anyMatch(ListingVerbs::isFigure)
                && queues.values().stream().anyMatch(ListingVerbs::isUnresponsive)
                && !call.client().state().equals("paused");
        int seconds = Await.seconds(call, FIGURES_SECONDS_MAX);
        JsonNode shown = Await.result(
                seconds < 0 ? FIGURES_SECONDS_MAX : Math.min(seconds, FIGURES_SECONDS_MAX),
                () -> queues(call, isShown),
                lacksFigures.negate());
        call.say("Timeout: " + call.options().getOrDefault("timeout", "60") + ".0 seconds ...");
        call.say("Listing queues for vhost " + call.vhost() + " ...");
        rows(call, columns, shown, ListingVerbs::queueValue);
        if (lacksFigures.test(shown)) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    "Some queues did not respond, so their columns are empty. See list_unresponsive_queues");
        }
    }

    private static JsonNode queues(Invocation call, Predicate<JsonNode> isShown) {
        var shown = ValueFormatter.NODES.arrayNode();
        ofVhost(call, "queues").values().stream().filter(isShown).forEach(shown::add);
        return shown;
    }

    private static boolean isFigure(String column) {
        return column.startsWith("message") || column.startsWith("consumer") || column.equals("memory");
    }

    /** The node that answers waits only a few seconds for the leader of a queue. */
    private static boolean isUnresponsive(JsonNode queue) {
        return isUp(queue) && !queue.has("messages");
    }

    private static boolean isUp(JsonNode queue) {
        String state = queue.path("state").asString("");
        return !state.equals("down") && !state.equals("stopped");
    }

    private static void unresponsive(Invocation call) {
        List<String> columns = Listing.columns(call, List.of("name"), QUEUE_COLUMNS);
        JsonNode shown = queues(call, ListingVerbs::isUnresponsive);
        call.say("Listing unresponsive queues for vhost " + call.vhost() + " ...");
        rows(call, columns, shown, ListingVerbs::queueValue);
    }

    private static JsonNode queueValue(JsonNode queue, String column) {
        String leader = queue.path("node").asString("");
        return switch (column) {
            case "pid" -> ValueFormatter.of(leader.isEmpty() ? "" : Pids.ofQueue(queue, leader));
            case "slave_pids", "mirror_pids" -> pids(queue, queue.path("slave_nodes"));
            case "synchronised_slave_pids", "synchronised_mirror_pids" ->
                pids(queue, queue.path("synchronised_slave_nodes"));
            case "owner_pid" ->
                queue.has("owner_pid_details")
                        ? ValueFormatter.of(Pids.ofChannel(
                                leader,
                                queue.path("owner_pid_details").path("name").asString("")))
                        : ValueFormatter.of("");
            case "policy", "operator_policy" -> queue.path(column);
            case "disk_reads", "disk_writes" -> ValueFormatter.of(0);
            case "fault" -> ValueFormatter.of(faults(queue));
            case "state" ->
                ValueFormatter.of(
                        queue.path("state").asString("").equals("idle")
                                ? "running"
                                : queue.path("state").asString(""));
            default -> queue.path(column);
        };
    }

    /** What is wrong with copies of the queue. Leveret's own column. */
    private static String faults(JsonNode queue) {
        return queue.path("replication").path("replicas").values().stream()
                .filter(replica -> replica.has("reason") && !replica.has("sync"))
                .map(replica -> replica.path("reason").asString(""))
                .collect(Collectors.joining("; "));
    }

    private static JsonNode pids(JsonNode queue, JsonNode nodes) {
        if (!nodes.isArray()) {
            return ValueFormatter.of("");
        }
        return ValueFormatter.of(nodes.values().stream()
                .map(node -> Pids.ofQueue(queue, node.asString("")))
                .toList());
    }

    private static void exchanges(Invocation call) {
        List<String> columns = Listing.columns(call, List.of("name", "type"), EXCHANGE_COLUMNS);
        JsonNode exchanges = ofVhost(call, "exchanges");
        call.say("Listing exchanges for vhost " + call.vhost() + " ...");
        rows(call, columns, exchanges, JsonNode::path);
    }

    private static void bindings(Invocation call) {
        List<String> columns = Listing.columns(call, BINDING_COLUMNS, Set.copyOf(BINDING_COLUMNS));
        JsonNode bindings = ofVhost(call, "bindings");
        call.say("Listing bindings for vhost " + call.vhost() + "...");
        rows(call, columns, bindings, (binding, column) -> switch (column) {
            case "source_name" -> binding.path("source");
            case "source_kind" -> ValueFormatter.of("exchange");
            case "destination_name" -> binding.path("destination");
            case "destination_kind" -> binding.path("destination_type");
            default -> binding.path(column);
        });
    }

    private static void connections(Invocation call) {
        List<String> columns =
                Listing.columns(call, List.of("user", "peer_host", "peer_port", "state"), CONNECTION_COLUMNS);
        JsonNode all = call.client().get("/connections");
        call.say("Listing connections ...");
        connections(call, columns, all);
    }

    private static void stompConnections(Invocation call) {
        List<String> columns = Listing.columns(call, List.of("name", "protocol"), CONNECTION_COLUMNS);
        var stomp = ValueFormatter.NODES.arrayNode();
        call.client().get("/connections").values().stream()
                .filter(each -> protocol(each).contains("STOMP"))
                .forEach(stomp::add);
        call.say("Listing STOMP connections ...");
        connections(call, columns, stomp);
    }

    /** As a term of Erlang: {@code {0,9,1}} for AMQP, or one such as {@code {'STOMP',{1,2}}}. */
    private static String protocol(JsonNode connection) {
        String words = connection.path("protocol").asString("");
        return words.contains("STOMP") ? words.replaceFirst("(.*) ([0-9])\\.([0-9])", "{'$1',{$2,$3}}") : "{0,9,1}";
    }

    private static void connections(Invocation call, List<String> columns, JsonNode connections) {
        rows(call, columns, connections, (connection, column) -> switch (column) {
            case "pid" -> ValueFormatter.of(Pids.ofConnection(connection));
            case "protocol" -> ValueFormatter.of(protocol(connection));
            default -> connection.path(column);
        });
    }

    private static void channels(Invocation call) {
        List<String> columns = Listing.columns(
                call, List.of("pid", "user", "consumer_count", "messages_unacknowledged"), CHANNEL_COLUMNS);
        JsonNode channels = call.client().get("/channels");
        call.say("Listing channels ...");
        rows(call, columns, channels, (channel, column) -> {
            String node = channel.path("node").asString("");
            return switch (column) {
                case "pid" ->
                    ValueFormatter.of(Pids.ofChannel(node, channel.path("name").asString("")));
                case "connection" ->
                    ValueFormatter.of(Pids.ofChannel(
                            node,
                            channel.path("connection_details").path("name").asString("")));
                default -> channel.path(column);
            };
        });
    }

    private static void consumers(Invocation call) {
        List<String> columns = Listing.columns(
                call,
                List.of(
                        "queue_name",
                        "channel_pid",
                        "consumer_tag",
                        "ack_required",
                        "prefetch_count",
                        "active",
                        "arguments"),
                CONSUMER_COLUMNS);
        JsonNode consumers = ofVhost(call, "consumers");
        call.say("Listing consumers in vhost " + call.vhost() + " ...");
        rows(call, columns, consumers, (consumer, column) -> switch (column) {
            case "queue_name" -> consumer.path("queue").path("name");
            case "channel_pid" ->
                ValueFormatter.of(Pids.ofChannel(
                        consumer.path("channel_details").path("node").asString(""),
                        consumer.path("channel_details").path("name").asString("")));
            default -> consumer.path(column);
        });
    }
}
