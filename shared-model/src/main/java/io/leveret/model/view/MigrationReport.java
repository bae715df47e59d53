package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a migration would do, or has done.
 *
 * @param messages how many messages wait at the other cluster; null when only a definitions file was given, or its statistics are off
 * @param bytes the size of their bodies
 * @param diskFree the free disk space of the node here that has the least, in bytes; each copy of a queue needs its own
 * @param test what happened to the test message; null when none was sent
 * @param empty true after a finish with its proof. A node of release 0.3.0 makes none
 * @param left after a forced finish: what may still be at the cluster that was left
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MigrationReport(
        List<MigrationFinding> findings,
        @Nullable Long messages,
        @Nullable Long bytes,
        @JsonProperty("disk_free") @Nullable Long diskFree,
        @Nullable String test,
        @Nullable Boolean empty,
        @Nullable String left) {
    /** A sentence on the queues that get another policy or fewer mirrors here; empty if there is none. */
    public String policyWarning() {
        long queues = findings.stream()
                .filter(finding ->
                        finding.kind().equals("queues") && finding.result().equals(MigrationFinding.DIFFERENT))
                .count();
        return queues == 0
                ? ""
                : (queues == 1 ? "1 queue gets" : queues + " queues get") + " another policy or fewer mirrors here.";
    }

    /** After a finish: why the data of the cluster that was left must be kept; null if it is proved to be empty. */
    public @Nullable String doubt() {
        if (Boolean.TRUE.equals(empty)) {
            return null;
        }
        return left == null ? "the node runs an older release, which does not prove that nothing is left" : left;
    }
}
