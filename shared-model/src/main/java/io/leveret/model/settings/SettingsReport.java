package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects warnings about the settings, and errors that prevent the process from starting. */
final class SettingsReport {
    private final List<String> errors = new ArrayList<>();
    private final Map<String, String> keyByError = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, List<Setting>> ignoredByReason = new LinkedHashMap<>();
    private final Map<String, List<Setting>> unsupportedByReason = new LinkedHashMap<>();
    private @Nullable Setting clusterTlsSetting;

    List<String> errors() {
        return errors;
    }

    List<String> warnings() {
        return warnings;
    }

    void addError(Setting setting, String reason) {
        String error = setting.location() + " " + setting.key() + ": " + reason;
        errors.add(error);
        keyByError.put(error, setting.key());
    }

    /** Warns that all keys of a section are ignored, and downgrades their errors to warnings. */
    void ignoreSection(String section, String reason) {
        warnings.add(section + ".*: " + reason);
        List<String> downgraded = errorsIn(section);
        errors.removeAll(downgraded);
        warnings.addAll(downgraded);
    }

    List<String> errorsIn(String section) {
        return errors.stream()
                .filter(error -> keyByError.getOrDefault(error, "").startsWith(section + "."))
                .toList();
    }

    void warn(Setting setting, String reason) {
        warnings.add(setting.location() + " " + setting.key() + ": " + reason);
    }

    void warnOfStrayCharacters(String source, String value) {
        StrayCharacters.describe(value).ifPresent(reason -> warnings.add(source + ": " + reason));
    }

    /** Records that a setting requests TLS between the nodes. */
    void recordClusterTlsRequest(Setting setting) {
        clusterTlsSetting = setting;
    }

    /** Reports an error if RabbitMQ's settings request inter-node TLS but Leveret would silently use plain text. */
    void checkClusterTls(Map<String, String> vars) {
        if (clusterTlsSetting != null && !vars.containsKey("LEVERET_TLS_CLUSTER")) {
            addError(
                    clusterTlsSetting,
                    "the nodes would talk without TLS. Set LEVERET_TLS_CLUSTER=true with LEVERET_TLS_CA, or remove this argument");
        }
    }

    void addIgnored(Setting setting, String reason) {
        ignoredByReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(setting);
    }

    void addUnsupported(Setting setting, String reason) {
        unsupportedByReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(setting);
    }

    /** Returns one log line per warning and per unsupported feature, and one for all settings without effect. */
    List<String> lines() {
        List<String> lines = new ArrayList<>(warnings);
        unsupportedByReason.forEach((reason, settings) -> lines.add("missing: " + describe(settings) + ": " + reason));
        if (!ignoredByReason.isEmpty()) {
            List<String> groups = new ArrayList<>();
            ignoredByReason.forEach((reason, settings) ->
                    groups.add(settings.stream().map(SettingsReport::describe).collect(Collectors.joining(", ")) + " ("
                            + reason + ")"));
            lines.add("these settings have no effect: " + String.join("; ", groups));
        }
        return lines;
    }

    private static String describe(List<Setting> settings) {
        String name = describe(settings.get(0));
        return settings.size() == 1 ? name : name + " and " + (settings.size() - 1) + " more";
    }

    private static String describe(Setting setting) {
        return setting.location().equals(setting.key()) ? setting.key() : setting.location() + " " + setting.key();
    }
}
