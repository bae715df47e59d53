package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The consequences of saving or deleting a policy. Computed by the same code that places the mirrors.
 *
 * @param matched queues that the pattern and apply-to match
 * @param applied queues that the policy would apply to
 * @param leadersMoved queues whose leader would move to another node
 * @param mirrorsAdded mirrors that would be created
 * @param mirrorsDropped mirrors that would be dropped after the new ones are in sync
 * @param bytesToCopy bytes of messages that mirrors would copy automatically
 * @param lessSafe queues that would have fewer in-sync replicas during or after the change
 * @param limited queues that may lose messages to a lower limit, or by dropping messages instead of refusing them,
 *     even if they are empty now
 * @param expiring queues that would be deleted when unused, or sooner than before
 * @param blocked queues that would nack publishes, because {@code ha-min-in-sync} exceeds their in-sync replicas
 * @param weakened mirrored queues that would confirm with fewer replicas, or promote a mirror that is not in sync
 * @param deadLettersLost queues that would lose their dead-letter exchange, or its strategy {@code at-least-once}
 * @param alternatesLost exchanges that would lose their alternate exchange
 * @param unsynchronised queues whose mirrors would lack the backlog until an operator synchronises them; null from a
 *     node before release 1.1.0, which does not report it
 * @param withoutMirror queues that would have no mirror, although their policy requires one
 * @param ties policies of equal priority that match the same queues
 * @param queues at most 100 of the queues that would change, starting with those counted in {@code lessSafe}
 * @param changes at most 200 effects, worst first; null from a node before
 *     release 1.3.0
 * @param changesOmitted the number of further effects
 * @param keptByInherit keys of other policies that would be lost, and that setting {@code inherit} would keep
 * @param winningPriority the lowest priority, from 0, at which the policy would apply to all that it matches without a
 *     tie; null for a deletion, if no priority is high enough, and from a node before release 1.4.0
 */
public record PolicyPreview(
        int matched,
        int applied,
        @JsonProperty("leaders_moved") int leadersMoved,
        @JsonProperty("mirrors_added") int mirrorsAdded,
        @JsonProperty("mirrors_dropped") int mirrorsDropped,
        @JsonProperty("bytes_to_copy") long bytesToCopy,
        @JsonProperty("less_safe") int lessSafe,
        int limited,
        int expiring,
        int blocked,
        int weakened,
        @JsonProperty("dead_letters_lost") int deadLettersLost,
        @JsonProperty("alternates_lost") int alternatesLost,
        @Nullable Integer unsynchronised,
        @JsonProperty("without_mirror") int withoutMirror,
        List<PolicyTie> ties,
        List<QueueChange> queues,
        @Nullable List<SettingsChange> changes,
        @JsonProperty("changes_omitted") int changesOmitted,
        @JsonProperty("kept_by_inherit") List<String> keptByInherit,
        @JsonProperty("winning_priority") @Nullable Integer winningPriority) {

    public PolicyPreview {
        keptByInherit = Objects.requireNonNullElse(keptByInherit, List.of()); // absent before release 1.3.0
    }

    /** Creates a preview without the winning priority. */
    @SuppressWarnings("ParameterNumber") // released signature
    public PolicyPreview(
            int matched,
            int applied,
            int leadersMoved,
            int mirrorsAdded,
            int mirrorsDropped,
            long bytesToCopy,
            int lessSafe,
            int limited,
            int expiring,
            int blocked,
            int weakened,
            int deadLettersLost,
            int alternatesLost,
            @Nullable Integer unsynchronised,
            int withoutMirror,
            List<PolicyTie> ties,
            List<QueueChange> queues,
            @Nullable List<SettingsChange> changes,
            int changesOmitted,
            List<String> keptByInherit) {
        this(
                matched,
                applied,
                leadersMoved,
                mirrorsAdded,
                mirrorsDropped,
                bytesToCopy,
                lessSafe,
                limited,
                expiring,
                blocked,
                weakened,
                deadLettersLost,
                alternatesLost,
                unsynchronised,
                withoutMirror,
                ties,
                queues,
                changes,
                changesOmitted,
                keptByInherit,
                null);
    }

    /** Creates a preview without the changes to effective settings. */
    @SuppressWarnings("ParameterNumber") // released signature
    public PolicyPreview(
            int matched,
            int applied,
            int leadersMoved,
            int mirrorsAdded,
            int mirrorsDropped,
            long bytesToCopy,
            int lessSafe,
            int limited,
            int expiring,
            int blocked,
            int weakened,
            int deadLettersLost,
            int alternatesLost,
            @Nullable Integer unsynchronised,
            int withoutMirror,
            List<PolicyTie> ties,
            List<QueueChange> queues) {
        this(
                matched,
                applied,
                leadersMoved,
                mirrorsAdded,
                mirrorsDropped,
                bytesToCopy,
                lessSafe,
                limited,
                expiring,
                blocked,
                weakened,
                deadLettersLost,
                alternatesLost,
                unsynchronised,
                withoutMirror,
                ties,
                queues,
                null,
                0,
                List.of());
    }

    /**
     * The nodes with a replica of one queue before and after the change.
     *
     * @param name the queue's name
     * @param policy the policy that would apply, if any
     * @param before the nodes before the change, leader first
     * @param after the nodes after the change, leader first
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record QueueChange(String name, @Nullable String policy, List<String> before, List<String> after) {}
}
