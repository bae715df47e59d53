package io.leveret.ctl.verb.bridge;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.ParameterOperations;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Commands that delete, restart and list shovels. Shovels are created with {@code set_parameter shovel}. */
public final class ShovelVerbs {

    private static final List<String> COLUMNS =
            List.of("name", "vhost", "type", "state", "source", "destination", "node", "last_changed", "reason");

    /** RabbitMQ columns that appear only in JSON output, because scripts parse the text table by position. */
    private static final List<String> JSON_ONLY_COLUMNS = List.of(
            "termination_reason", "source_protocol", "destination_protocol", "source_queue", "destination_queue");

    private ShovelVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of("delete_shovel", Group.SHOVELS, "Deletes a Shovel", ShovelVerbs::delete)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST),
                Verb.of("restart_shovel", Group.SHOVELS, "Restarts a dynamic Shovel", ShovelVerbs::restart)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST),
                Verb.of("shovel_status", Group.SHOVELS, "Displays status of Shovel on a node", ShovelVerbs::status));
    }

    private static void delete(Invocation call) {
        call.printInfo("Deleting shovel " + call.arg(0) + " in vhost " + call.vhost());
        requireFound(call, call.request(ParameterOperations.CLEAR.at("shovel", call.vhost(), call.arg(0))));
    }

    private static void restart(Invocation call) {
        call.printInfo("Restarting dynamic Shovel " + call.arg(0) + " in virtual host " + call.vhost() + " ...");
        requireFound(call, call.request(BridgeOperations.RESTART_SHOVEL.at(call.vhost(), call.arg(0))));
    }

    private static void requireFound(Invocation call, Response response) {
        response.bodyOrThrow("Shovel with the given name was not found in virtual host '" + call.vhost() + "'");
    }

    private static void status(Invocation call) {
        JsonNode shovels = call.send(BridgeOperations.SHOVELS.at());
        call.printInfo("Shovel status on node " + call.node() + " ...");
        List<String> columns = call.isJson()
                ? Stream.concat(COLUMNS.stream(), JSON_ONLY_COLUMNS.stream()).toList()
                : COLUMNS;
        Listing listing = new Listing(call, columns);
        shovels.forEach(shovel -> listing.add(columns.stream()
                .collect(Collectors.toMap(column -> column, column -> shovel.path(fieldForColumn(column))))));
        listing.printList();
    }

    private static String fieldForColumn(String column) {
        return switch (column) {
            case "source" -> "src_uri";
            case "destination" -> "dest_uri";
            case "last_changed" -> "timestamp";
            case "termination_reason" -> "reason";
            default -> column.replace("source_", "src_").replace("destination_", "dest_");
        };
    }
}
