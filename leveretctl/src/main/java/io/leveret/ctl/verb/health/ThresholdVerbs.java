package io.leveret.ctl.verb.health;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Verb;
import io.leveret.model.ByteSize;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation;
import java.util.List;
import java.util.Map;

/** Commands that set the thresholds of the memory and disk alarms. */
public final class ThresholdVerbs {
    private ThresholdVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                        "activate_free_disk_space_monitoring",
                        Group.MONITORING,
                        "Has no effect: free disk space is always monitored",
                        call -> {
                            call.announce("Node " + call.node() + " always monitors its free disk space");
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
        if (call.arg(0).equals("absolute")) {
            if (call.args().size() < 2) {
                throw new UsageException("Error (argument validation): not enough arguments.");
            }
            long bytes = parseBytes(call.arg(1));
            setLimit(call, LocalOperations.SET_MEMORY_LIMIT, call.arg(1) + " bytes", Map.of("bytes", bytes));
            return;
        }
        double fraction = parseFraction(call.arg(0));
        setLimit(call, LocalOperations.SET_MEMORY_LIMIT, call.arg(0), Map.of("fraction", fraction));
    }

    private static void setDisk(Invocation call) {
        if (call.arg(0).equals("mem_relative")) {
            if (call.args().size() < 2) {
                throw new UsageException("Error (argument validation): not enough arguments.");
            }
            double multiplier = parseNumber(call.arg(1));
            String value = call.arg(1) + " times the total RAM";
            setLimit(call, LocalOperations.SET_DISK_LIMIT, value, Map.of("fraction", multiplier));
            return;
        }
        long bytes = parseBytes(call.arg(0));
        setLimit(call, LocalOperations.SET_DISK_LIMIT, call.arg(0) + " bytes", Map.of("bytes", bytes));
    }

    private static void setLimit(Invocation call, Operation<?> operation, String value, Map<String, Number> body) {
        String label = operation == LocalOperations.SET_DISK_LIMIT ? "disk free limit" : "memory threshold";
        call.announce("Setting " + label + " on " + call.node() + " to " + value + " ...");
        call.send(operation.at().withBody(body));
    }

    private static double parseFraction(String text) {
        double fraction = parseNumber(text);
        if (fraction < 0 || fraction > 1) {
            throw UsageException.badArgument("The threshold should be a fraction between 0.0 and 1.0");
        }
        return fraction;
    }

    private static double parseNumber(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw badArgument();
        }
    }

    private static long parseBytes(String text) {
        return ByteSize.parse(text).orElseThrow(ThresholdVerbs::badArgument);
    }

    private static UsageException badArgument() {
        return new UsageException(CtlException.DATA_ERROR, "Error (argument validation): Bad argument.");
    }
}
