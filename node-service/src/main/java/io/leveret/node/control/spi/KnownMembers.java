package io.leveret.node.control.spi;

import io.leveret.model.view.MemberView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one process knows of itself and the other members, without asking them.
 *
 * @param cluster the id of its cluster; null while it has none
 */
public record KnownMembers(@Nullable String cluster, MemberView self, List<MemberView> others) {}
