package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster, or a node that is about to become one. Null stands for "not known".
 *
 * @param control the address of its control API, as host:port
 * @param role {@code data} or {@code witness}
 * @param raft {@code leader}, {@code voter} or {@code learner}
 * @param boot rises with each start of its broker
 * @param state that of its process, or {@code unreachable}, or {@code foreign} when it now belongs to another cluster
 * @param waitsFor each completes the sentence "It waits for"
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

    /** This with what was found out by asking the node. */
    public MemberView found(String reportedState, @Nullable String reportedVersion, List<String> reportedWaits) {
        return new MemberView(
                name, control, role, raft, reportedVersion, boot, reportedState, isDrained, reportedWaits, setAside);
    }

    /** This with the messages that the node has set aside. */
    public MemberView with(@Nullable SetAsideSummary summary) {
        return new MemberView(name, control, role, raft, version, boot, state, isDrained, waitsFor, summary);
    }
}
