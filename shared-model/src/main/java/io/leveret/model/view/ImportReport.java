package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.view.ImportedObject.Result;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What an import of definitions has done, or would do.
 *
 * @param isImported false after a dry run and for a refused file: then nothing has changed
 * @param counts the number of objects for each result that occurs
 * @param objects the most remarkable results first. Of a large file only objects with notes
 * @param omitted the number of objects that are counted and not listed
 */
public record ImportReport(
        @JsonProperty("imported") boolean isImported,
        Map<String, Integer> counts,
        List<ImportedObject> objects,
        int omitted) {
    /** Nobody reads more lines. It holds for each result, so that the notes of one cannot hide those of another. */
    private static final int LISTED_MAX = 1_000;

    /** The report of all objects in a file. */
    public static ImportReport of(boolean isImported, List<ImportedObject> all) {
        List<ImportedObject> sorted = all.stream()
                .sorted(Comparator.comparing(ImportedObject::result).reversed())
                .toList();
        Map<String, Integer> counts = new LinkedHashMap<>();
        sorted.forEach(each -> counts.merge(each.result().word(), 1, Integer::sum));
        List<ImportedObject> listed = sorted.stream()
                .map(ImportedObject::result)
                .distinct()
                .flatMap(result -> sorted.stream()
                        .filter(each -> each.result() == result)
                        .filter(each ->
                                all.size() <= LISTED_MAX || !each.notes().isEmpty())
                        .limit(LISTED_MAX))
                .toList();
        return new ImportReport(isImported, counts, listed, all.size() - listed.size());
    }

    /** The counts for people, such as "1 skipped, 12 created". */
    public String summary() {
        return counts.isEmpty()
                ? "no objects"
                : counts.entrySet().stream()
                        .map(each -> each.getValue() + " " + each.getKey())
                        .collect(Collectors.joining(", "));
    }

    /** A line for each object with notes. */
    public List<String> remarks() {
        return objects.stream()
                .filter(each -> !each.notes().isEmpty())
                .map(ImportedObject::line)
                .toList();
    }

    /** A line for each object that is refused. */
    public List<String> faults() {
        return objects.stream()
                .filter(each -> each.result() == Result.REFUSED)
                .map(ImportedObject::line)
                .toList();
    }
}
