package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consequences of saving or deleting a policy. The code that places mirrors also
 * computes this preview.
 *
 * @param matched queues that the pattern and apply-to match
 * @param applied queues that the policy would apply to
 * @param leadersMoved queues whose leader would move to another node
 * @param mirrorsAdded mirrors that would be created
 * @param mirrorsDropped mirrors that would be dropped after the new ones are in sync
 * @param bytesToCopy bytes of messages to copy to new mirrors
 * @param lessSafe queues that would have fewer copies in sync, during the change or after it
 * @param limited queues that hold messages which a lower limit of length or time may remove
 * @param ties policies of equal priority that match the same queues
 * @param queues at most 100 of the queues that would change, beginning with the less safe ones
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
        List<PolicyTie> ties,
        List<QueueChange> queues) {

    /**
     * The change of one queue.
     *
     * @param before the nodes with a copy now, the leader first
     * @param after the nodes with a copy after the change, the leader first
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record QueueChange(String name, @Nullable String policy, List<String> before, List<String> after) {}
}
