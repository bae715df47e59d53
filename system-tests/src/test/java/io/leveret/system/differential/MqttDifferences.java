package io.leveret.system.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The entries of {@code mqtt-differences.txt} for one reference broker. */
record MqttDifferences(String broker, List<String> citations, List<Mask> masks, List<Case> cases) {
    static final String RABBITMQ = "rabbitmq";
    static final String MOSQUITTO = "mosquitto";

    private static final Pattern DELIVERY = Pattern.compile("[abc] PUBLISH .*");
    private static final Pattern PER_SUBSCRIPTION = Pattern.compile(" ?(qos\\d|retained|SUBSCRIPTION_ID:\\d+)");

    record Mask(Pattern step, Pattern ignored) {}

    record Case(List<String> steps, String reference, String leveret) {}

    static MqttDifferences read(String broker) throws IOException {
        MqttDifferences result = new MqttDifferences(broker, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        boolean applies = false;
        for (String line : Files.readAllLines(Path.of("src/test/resources/mqtt-differences.txt"))) {
            String[] cells = line.strip().split(" +\\| +");
            if (line.startsWith("[")) {
                applies = line.contains(broker);
            } else if (applies && !line.isBlank() && !line.startsWith("#")) {
                switch (cells[0]) {
                    case "mask" -> result.masks.add(new Mask(Pattern.compile(cells[1]), Pattern.compile(cells[2])));
                    case "case" -> result.cases.add(new Case(List.of(cells[1].split("; ")), cells[2], cells[3]));
                    case "same" -> result.cases.add(new Case(List.of(cells[1].split("; ")), cells[2], cells[2]));
                    default -> result.citations.add(line);
                }
            }
        }
        return result;
    }

    /** Sorts the events of a step, and removes the known differences. */
    List<String> normalize(String step, List<String> events) {
        List<String> lines = broker.equals(MOSQUITTO) && !step.contains(" subscribe ") ? mergeCopies(events) : events;
        return mask(step, lines).stream().sorted().toList();
    }

    /** Removes the known differences from the events of a step, or of an interrupted exchange. */
    List<String> mask(String step, List<String> events) {
        Stream<String> lines = events.stream();
        for (Mask mask : masks) {
            if (mask.step.matcher(step).find()) {
                lines = lines.map(line -> mask.ignored.matcher(line).replaceAll(""));
            }
        }
        return lines.filter(line -> !line.isEmpty()).toList();
    }

    /** Merges the copies for overlapping subscriptions: Mosquitto sends one per subscription, and Leveret one per queue. */
    private static List<String> mergeCopies(List<String> events) {
        List<String> lines = new ArrayList<>();
        Map<String, Set<String>> optionsByMessage = new TreeMap<>();
        for (String event : events) {
            if (DELIVERY.matcher(event).matches()) {
                Matcher options = PER_SUBSCRIPTION.matcher(event);
                Set<String> merged = optionsByMessage.computeIfAbsent(options.replaceAll(""), key -> new TreeSet<>());
                options.reset().results().forEach(option -> merged.add(option.group()));
                if (merged.contains(" qos2")) {
                    merged.remove(" qos1");
                }
            } else {
                lines.add(event);
            }
        }
        optionsByMessage.forEach((message, options) -> lines.add(message + String.join("", options)));
        return lines;
    }
}
