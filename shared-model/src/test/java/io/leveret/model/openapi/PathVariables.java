package io.leveret.model.openapi;

import io.leveret.model.api.Operation;

/** Describes the variables in the paths of the HTTP API. */
final class PathVariables {
    private PathVariables() {}

    /** Returns an empty string for an unknown variable. */
    static String describe(Operation<?> operation, String variable) {
        String root = operation.template().pattern().split("/", 2)[0];
        return switch (variable) {
            case "name" -> describeName(operation, root);
            case "vhost" -> "The name of the vhost. The default one is `/`, which a URL encodes as `%2F`.";
            case "node" -> "The name of the node, such as `rabbit1@localhost`.";
            case "topic" -> "An MQTT topic without wildcards. A URL encodes each `/` as `%2F`.";
            case "user" -> "The name of the user.";
            case "exchange" -> "The name of the topic exchange.";
            case "source" -> "The name of the source exchange.";
            case "kind" ->
                operation.template().pattern().contains("/silences/")
                        ? "The kind of diagnosis: for a queue one such as `no_consumer` or `discarding:expired`, and for an"
                                + " exchange `unroutable`. Without a reason, `discarding` covers all reasons."
                        : "The kind of destination: `q` for a queue, or `e` for an exchange.";
            case "destination" -> "The name of the destination queue or exchange.";
            case "key" -> "The `properties_key` of the binding.";
            case "id" -> root.equals("queues") ? "The `id` from the list of messages." : "The `id` of the link.";
            case "component" -> "The kind of parameter, such as `shovel` or `federation-upstream`.";
            case "limit" ->
                root.equals("user-limits")
                        ? "`max-connections` or `max-channels`."
                        : "`max-connections` or `max-queues`.";
            case "password" -> "The password to hash.";
            case "check" -> "The name of the health check.";
            case "pattern" -> "A regular expression for the queue names.";
            case "port" -> "A TCP port.";
            case "protocol" -> "A protocol such as `amqp`, or several with commas.";
            case "within" -> "The length of the period, as a whole number of units.";
            case "unit" -> "`days`, `weeks`, `months` or `years`.";
            default -> "";
        };
    }

    private static String describeName(Operation<?> operation, String root) {
        return switch (operation.template().pattern().contains("/username/") ? "users" : root) {
            case "nodes", "healthchecks", "reset" -> describe(operation, "node");
            case "users", "user-limits" -> describe(operation, "user");
            case "exchanges" -> "The name of the exchange, or `amq.default` for the default one.";
            default ->
                "The name of the "
                        + root.replaceFirst("ies$", "y").replaceFirst("s$", "").replace('-', ' ') + ".";
        };
    }
}
