package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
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
 * @param limited queues that may lose messages to a lower limit, or by dropping messages instead of refusing them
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
        List<QueueChange> queues) {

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
