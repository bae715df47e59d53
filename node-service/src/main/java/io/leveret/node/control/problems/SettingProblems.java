package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the settings that must be equal on all nodes, but are not. A node that lacks one is ignored. Deterministic. */
final class SettingProblems {
    private SettingProblems() {}

    static List<Finding> find(Map<NodeName, NodeFindings> responses) {
        Map<String, Map<String, List<String>>> nodesByValueBySetting = new TreeMap<>();
        new TreeMap<>(responses)
                .forEach((node, findings) -> findings.settings()
                        .forEach((setting, value) -> nodesByValueBySetting
                                .computeIfAbsent(setting, key -> new TreeMap<>())
                                .computeIfAbsent(value, key -> new ArrayList<>())
                                .add(node.value())));
        String evidence = nodesByValueBySetting.entrySet().stream()
                .filter(setting -> setting.getValue().size() > 1)
                .map(setting -> describe(setting.getKey(), setting.getValue()))
                .collect(Collectors.joining(" "));
        return evidence.isEmpty() ? List.of() : List.of(Finding.ofCluster(ProblemKind.SETTINGS_DIFFER, evidence));
    }

    private static String describe(String setting, Map<String, List<String>> nodesByValue) {
        return nodesByValue.entrySet().stream()
                .map(value -> value.getKey() + " on " + String.join(" and ", value.getValue()))
                .collect(Collectors.joining(", but ", setting + " is ", "."));
    }
}
