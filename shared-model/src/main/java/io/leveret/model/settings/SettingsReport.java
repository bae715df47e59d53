package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects what somebody should know about their settings, and what keeps the process from starting. */
final class SettingsReport {
    private final List<String> faults = new ArrayList<>();
    private final Map<String, String> keysOfFaults = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, List<Setting>> withoutEffect = new LinkedHashMap<>();
    private final Map<String, List<Setting>> missing = new LinkedHashMap<>();
    private @Nullable Setting clusterTls;

    /** What is wrong. */
    List<String> faults() {
        return faults;
    }

    List<String> warnings() {
        return warnings;
    }

    void fault(Setting setting, String reason) {
        String fault = setting.place() + " " + setting.key() + ": " + reason;
        faults.add(fault);
        keysOfFaults.put(fault, setting.key());
    }

    /** Warns that no key below this one counts, and turns their faults into warnings. */
    void ignoreSection(String section, String reason) {
        warnings.add(section + ".*: " + reason);
        List<String> harmless = faults.stream()
                .filter(each -> keysOfFaults.getOrDefault(each, "").startsWith(section + "."))
                .toList();
        faults.removeAll(harmless);
        warnings.addAll(harmless);
    }

    void warn(Setting setting, String reason) {
        warnings.add(setting.place() + " " + setting.key() + ": " + reason);
    }

    /** The setting asks for TLS between the nodes. */
    void wantsClusterTls(Setting setting) {
        clusterTls = setting;
    }

    /** Traffic that was encrypted must not become plain text unnoticed. */
    void checkClusterTls(Map<String, String> variables) {
        if (clusterTls != null && !variables.containsKey("LEVERET_TLS_CLUSTER")) {
            fault(
                    clusterTls,
                    "the nodes would talk without TLS. Set LEVERET_TLS_CLUSTER=true with LEVERET_TLS_CA, or remove this argument");
        }
    }

    void withoutEffect(Setting setting, String reason) {
        withoutEffect.computeIfAbsent(reason, key -> new ArrayList<>()).add(setting);
    }

    void missing(Setting setting, String reason) {
        missing.computeIfAbsent(reason, key -> new ArrayList<>()).add(setting);
    }

    /** A line for each warning and for each function that is missing, and one for all settings without effect. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(warnings);
        missing.forEach((reason, settings) -> lines.add("missing: " + named(settings) + ": " + reason));
        if (!withoutEffect.isEmpty()) {
            List<String> parts = new ArrayList<>();
            withoutEffect.forEach((reason, settings) ->
                    parts.add(settings.stream().map(SettingsReport::named).collect(Collectors.joining(", ")) + " ("
                            + reason + ")"));
            lines.add("these settings have no effect: " + String.join("; ", parts));
        }
        return lines;
    }

    private static String named(List<Setting> settings) {
        String name = named(settings.get(0));
        return settings.size() == 1 ? name : name + " and " + (settings.size() - 1) + " more";
    }

    private static String named(Setting setting) {
        return setting.place().equals(setting.key()) ? setting.key() : setting.place() + " " + setting.key();
    }
}
