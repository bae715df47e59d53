package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster member, or a node that is about to join. Null fields are unknown.
 *
 * @param control the address of its control API, as host:port
 * @param role {@code data} or {@code witness}
 * @param raft {@code leader}, {@code voter} or {@code learner}
 * @param boot a counter that increases each time the node's broker starts
 * @param state the process state, or {@code unreachable}, or {@code foreign} if it now belongs to another cluster
 * @param waitsFor the conditions that the node is waiting for, each phrased to follow "It waits for"
 */
public record MemberView(
        String name,
        @Nullable String control,
        @Nullable String role,
        @Nullable String raft,
        @Nullable String version,
        @Nullable Long boot,
        @Nullable String state,
        @JsonProperty("drained") boolean isDrained,
        @JsonProperty("waits_for") List<String> waitsFor,
        @JsonProperty("set_aside") @Nullable SetAsideSummary setAside) {

    /** Returns a copy with the state that the node itself reported. */
    public MemberView found(String newState, @Nullable String newVersion, List<String> newWaits) {
        return new MemberView(name, control, role, raft, newVersion, boot, newState, isDrained, newWaits, setAside);
    }

    /** Returns a copy with the given summary of the node's set-aside (quarantined) messages. */
    public MemberView with(@Nullable SetAsideSummary summary) {
        return new MemberView(name, control, role, raft, version, boot, state, isDrained, waitsFor, summary);
    }
}
