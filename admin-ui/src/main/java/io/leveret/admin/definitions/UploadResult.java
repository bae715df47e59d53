package io.leveret.admin.definitions;

import io.leveret.admin.web.page.EffectList;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.ImportReport;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a step on an uploaded file.
 *
 * @param errors the lines of the reason for a failure; empty if the step has succeeded
 * @param isOutcomeUnknown whether the change was sent, but no response arrived
 */
public record UploadResult(
        @Nullable DefinitionsPlan plan, @Nullable ImportReport report, List<String> errors, boolean isOutcomeUnknown) {
    /** The typical size of a record with a few short strings. */
    static final int BYTES_PER_LINE = 256;

    static UploadResult of(DefinitionsPlan plan) {
        return new UploadResult(plan, null, List.of(), false);
    }

    static UploadResult of(ImportReport report) {
        return new UploadResult(null, report, List.of(), false);
    }

    static UploadResult refused(ImportReport report) {
        return new UploadResult(null, report, List.of("Correct the refused objects in the report below."), false);
    }

    static UploadResult failed(String reason) {
        return new UploadResult(
                null,
                null,
                reason.isBlank()
                        ? List.of("No reason was given.")
                        : reason.lines().toList(),
                false);
    }

    static UploadResult unknown(String reason) {
        return new UploadResult(null, null, List.of(reason), true);
    }

    /** Estimates the heap that this result retains. With pruning, a tiny file can have a very large plan. */
    long estimateBytes() {
        long lines = (long) errors.size() + effects().effects().size();
        if (plan != null) {
            lines += (long) plan.kept().size() + plan.notes().size();
            lines += plan.changes().stream()
                    .mapToLong(change -> 1L + change.fields().size())
                    .sum();
        }
        return (lines + (report == null ? 0 : report.objects().size())) * BYTES_PER_LINE;
    }

    public EffectList effects() {
        if (plan != null) {
            return EffectList.of(plan.effects());
        }
        return EffectList.of(report == null ? List.of() : Objects.requireNonNullElse(report.effects(), List.of()));
    }
}
