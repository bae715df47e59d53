package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a migration step, or of its dry run.
 *
 * @param findings the outcome for each object
 * @param messages the number of messages in the other cluster; null for a definitions file, or if its statistics are
 *     off
 * @param bytes the total size of the message bodies in the other cluster
 * @param diskFree the fewest free bytes on any node of this cluster; each replica of a queue needs its own space
 * @param test the outcome of the test message; null if none was sent
 * @param empty true if the finish step verified that the old cluster is empty, which release 0.3.0 does not do
 * @param left describes what may remain in the old cluster after {@code migrate finish --force}, and the retained
 *     MQTT messages after a rollback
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
    /** Returns a warning about queues that get a different policy or fewer mirrors, or lose a setting; "" if none. */
    public String policyWarning() {
        long queues = findings.stream()
                .filter(finding ->
                        finding.kind().equals("queues") && finding.result().equals(MigrationFinding.DIFFERENT))
                .count();
        return queues == 0
                ? ""
                : (queues == 1 ? "1 queue gets" : queues + " queues get")
                        + " another policy, fewer mirrors or fewer features here.";
    }

    /** Returns why the old cluster's data must be kept after the migration, or null if it is verified to be empty. */
    public @Nullable String doubt() {
        if (Boolean.TRUE.equals(empty)) {
            return null;
        }
        return left == null ? "the node runs an older release, which does not prove that nothing is left" : left;
    }
}
