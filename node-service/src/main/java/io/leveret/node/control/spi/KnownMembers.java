package io.leveret.node.control.spi;

import io.leveret.model.view.MemberView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One process's local view of itself and the other members.
 *
 * @param cluster the id of its cluster, or null if it has none yet
 */
public record KnownMembers(@Nullable String cluster, MemberView self, List<MemberView> others) {}
