package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.view.ImportedObject.Result;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a definitions import or of its dry run.
 *
 * @param isImported false for a dry run or a rejected file, in which case nothing has changed
 * @param counts the number of objects for each result that occurs
 * @param objects the objects, with the most severe result first. For a large file, only those with notes
 * @param omitted the number of objects that are counted but not listed
 * @param effects how the effective settings of existing queues and exchanges change
 */
public record ImportReport(
        @JsonProperty("imported") boolean isImported,
        Map<String, Integer> counts,
        List<ImportedObject> objects,
        int omitted,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<SettingsChange> effects) {
    /** Maximum number of objects listed per result type, so that one type cannot crowd out the others. */
    private static final int MAX_LISTED = 1_000;

    public ImportReport(boolean isImported, Map<String, Integer> counts, List<ImportedObject> objects, int omitted) {
        this(isImported, counts, objects, omitted, null);
    }

    public ImportReport withEffects(List<SettingsChange> changes) {
        return new ImportReport(isImported, counts, objects, omitted, changes);
    }

    /** Builds the report from the results of all objects in a file. */
    public static ImportReport of(boolean isImported, List<ImportedObject> all) {
        List<ImportedObject> sorted = all.stream()
                .sorted(Comparator.comparing(ImportedObject::result).reversed())
                .toList();
        Map<String, Integer> counts = new LinkedHashMap<>();
        sorted.forEach(object -> counts.merge(object.result().word(), 1, Integer::sum));
        List<ImportedObject> listed = sorted.stream()
                .map(ImportedObject::result)
                .distinct()
                .flatMap(result -> sorted.stream()
                        .filter(object -> object.result() == result)
                        .filter(object ->
                                all.size() <= MAX_LISTED || !object.notes().isEmpty())
                        .limit(MAX_LISTED))
                .toList();
        return new ImportReport(isImported, counts, listed, all.size() - listed.size());
    }

    /** Returns the counts as readable text, such as "1 skipped, 12 created". */
    public String summary() {
        return counts.isEmpty()
                ? "no objects"
                : counts.entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey())
                        .collect(Collectors.joining(", "));
    }

    /** Returns one line for each object with notes. */
    public List<String> remarks() {
        return objects.stream()
                .filter(object -> !object.notes().isEmpty())
                .map(ImportedObject::line)
                .toList();
    }

    /** Returns one line for each rejected object. */
    public List<String> faults() {
        return objects.stream()
                .filter(object -> object.result() == Result.REFUSED)
                .map(ImportedObject::line)
                .toList();
    }
}
