package io.leveret.node.control.definitions;

import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.RabbitMqPattern;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reports the permissions and exchange policies of a RabbitMQ export that match other non-ASCII names here.
 * {@link PolicyComparison} covers the policies of queues. Deterministic, and not thread-safe.
 */
final class PatternReview {
    static final String CAUSE = "RabbitMQ matches non-ASCII names byte by byte, as Latin-1";

    private final String kind;
    private final Map<String, List<String>> namesByVhost;
    private final Map<List<String>, String> affectedByVhostAndPattern = new HashMap<>();

    private PatternReview(DefinitionsFile file, String kind) {
        this.kind = kind;
        this.namesByVhost = file.entries(kind).stream()
                .filter(entry -> !entry.isOmitted()
                        && entry.optionalString("name").chars().anyMatch(c -> c > 127))
                .collect(Collectors.groupingBy(
                        ImportEntry::rawVhostName,
                        Collectors.mapping(entry -> entry.optionalString("name"), Collectors.toList())));
    }

    static void addNotes(DefinitionsFile file) {
        if (file.isFromLeveret()) {
            return;
        }
        PatternReview queues = new PatternReview(file, "queues");
        PatternReview exchanges = new PatternReview(file, "exchanges");
        for (ImportEntry permission : migrating(file, "permissions")) {
            for (String field : List.of("configure", "write", "read")) {
                queues.check(permission, field);
                exchanges.check(permission, field);
            }
        }
        for (ImportEntry policy : migrating(file, "policies")) {
            if (ApplyTo.of(policy.optionalString("apply-to"))
                    .orElse(ApplyTo.ALL)
                    .coversExchanges()) {
                exchanges.check(policy, "pattern");
            }
        }
    }

    private static List<ImportEntry> migrating(DefinitionsFile file, String section) {
        return file.entries(section).stream().filter(file::isMigrating).toList();
    }

    private void check(ImportEntry entry, String field) {
        List<String> names = namesByVhost.get(entry.rawVhostName());
        if (names == null) {
            return;
        }
        String pattern = entry.optionalString(field);
        String affected = affectedByVhostAndPattern.computeIfAbsent(
                List.of(entry.rawVhostName(), pattern),
                key -> NameList.of(names.stream()
                        .filter(new RabbitMqPattern(pattern)::differsFor)
                        .toList()));
        if (!affected.isEmpty()) {
            entry.addDifference("'%s' matches the %s %s on only one of the brokers, because %s. Change the pattern"
                    .formatted(field, kind, affected, CAUSE));
        }
    }
}
