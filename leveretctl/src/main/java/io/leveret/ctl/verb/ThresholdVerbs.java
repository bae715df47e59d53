package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.ByteSize;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Commands that set the thresholds of the memory and disk alarms. */
final class ThresholdVerbs {
    private ThresholdVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "activate_free_disk_space_monitoring",
                        Group.MONITORING,
                        "Has no effect: free disk space is always monitored",
                        call -> {
                            call.client().get("/node");
                            call.say("Node " + call.node() + " always monitors its free disk space");
                        }),
                Verb.of(
                                "set_disk_free_limit",
                                Group.CONFIGURATION,
                                "Sets the disk_free_limit setting",
                                ThresholdVerbs::setDisk)
                        .withArguments("<disk_limit> | mem_relative <fraction>", 1, 2),
                Verb.of(
                                "set_vm_memory_high_watermark",
                                Group.CONFIGURATION,
                                "Sets the vm_memory_high_watermark setting",
                                ThresholdVerbs::setMemory)
                        .withArguments("<fraction> | absolute <value>", 1, 2));
    }

    private static void setMemory(Invocation call) {
        if (call.argument(0).equals("absolute")) {
            if (call.arguments().size() < 2) {
                throw new UsageException("Error (argument validation): not enough arguments.");
            }
            long bytes = bytes(call.argument(1));
            call.client().get("/node");
            call.say("Setting memory threshold on " + call.node() + " to " + call.argument(1) + " bytes ...");
            put(call, "/node/memory-limit", ValueFormatter.NODES.objectNode().put("bytes", bytes));
            return;
        }
        double fraction = fraction(call.argument(0));
        call.client().get("/node");
        call.say("Setting memory threshold on " + call.node() + " to " + call.argument(0) + " ...");
        put(call, "/node/memory-limit", ValueFormatter.NODES.objectNode().put("fraction", fraction));
    }

    private static void setDisk(Invocation call) {
        if (call.argument(0).equals("mem_relative")) {
            if (call.arguments().size() < 2) {
                throw new UsageException("Error (argument validation): not enough arguments.");
            }
            double times = number(call.argument(1));
            call.client().get("/node");
            call.say("Setting disk free limit on " + call.node() + " to " + call.argument(1)
                    + " times the total RAM ...");
            put(call, "/node/disk-limit", ValueFormatter.NODES.objectNode().put("fraction", times));
            return;
        }
        long bytes = bytes(call.argument(0));
        call.client().get("/node");
        call.say("Setting disk free limit on " + call.node() + " to " + call.argument(0) + " bytes ...");
        put(call, "/node/disk-limit", ValueFormatter.NODES.objectNode().put("bytes", bytes));
    }

    private static void put(Invocation call, String path, JsonNode body) {
        ControlClient.accepted(call.client().ask("PUT", path, body));
    }

    private static double fraction(String text) {
        double fraction = number(text);
        if (fraction < 0 || fraction > 1) {
            throw UsageException.badArgument("The threshold should be a fraction between 0.0 and 1.0");
        }
        return fraction;
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw bad();
        }
    }

    private static long bytes(String text) {
        return ByteSize.parse(text).orElseThrow(ThresholdVerbs::bad);
    }

    private static UsageException bad() {
        return new UsageException(CtlException.DATA, "Error (argument validation): Bad argument.");
    }
}
