package io.leveret.node.control.spi;

import io.leveret.model.view.MemberView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster membership as one node sees it. {@code cluster} is the cluster id, or null if the node has none. */
public record KnownMembers(@Nullable String cluster, MemberView self, List<MemberView> others) {}
