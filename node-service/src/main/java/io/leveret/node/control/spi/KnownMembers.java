package io.leveret.node.control.spi;

import io.leveret.model.view.MemberView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One process's view of itself and the other members. {@code cluster} is its cluster's id, or null if it has none. */
public record KnownMembers(@Nullable String cluster, MemberView self, List<MemberView> others) {}
