package io.leveret.ctl.verb.health;

import io.leveret.ctl.command.ValueFormatter;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Formats the alarms of running nodes as text and as JSON. */
public final class AlarmFormatter {
    private static final String HANGING_DISK_RESOURCE = "disk response";

    private record Alarm(String node, String resource) {
        String describe() {
            return switch (resource) {
                case "memory" -> "Memory alarm on node " + node;
                case HANGING_DISK_RESOURCE -> "The disk is not responding on node " + node;
                default -> "Free disk space alarm on node " + node;
            };
        }
    }

    /** Formats an alarm from a health check response: {@code {"node":…,"resource":…}}. */
    static String describe(JsonNode alarm) {
        return new Alarm(alarm.path("node").asString(""), alarm.path("resource").asString("")).describe();
    }

    private AlarmFormatter() {}

    /** Returns one line per alarm, or {@code (none)}. */
    public static String text(JsonNode nodes) {
        List<String> lines = collectAlarms(nodes).stream().map(Alarm::describe).toList();
        return lines.isEmpty() ? "(none)" : String.join("\n", lines);
    }

    public static ArrayNode json(JsonNode nodes) {
        ArrayNode array = ValueFormatter.NODES.arrayNode();
        collectAlarms(nodes)
                .forEach(alarm -> array.add(
                        ValueFormatter.newObject().put("node", alarm.node()).put("resource", alarm.resource())));
        return array;
    }

    private static List<Alarm> collectAlarms(JsonNode nodes) {
        List<Alarm> alarms = new ArrayList<>();
        for (JsonNode node : nodes) {
            String name = node.path("name").asString("");
            if (node.path("mem_alarm").asBoolean(false)) {
                alarms.add(new Alarm(name, "memory"));
            }
            if (node.path("disk_free_alarm").asBoolean(false)) {
                alarms.add(new Alarm(name, "disk"));
            }
            if (node.path("disk_hangs").asBoolean(false)) {
                alarms.add(new Alarm(name, HANGING_DISK_RESOURCE));
            }
        }
        return alarms;
    }
}
