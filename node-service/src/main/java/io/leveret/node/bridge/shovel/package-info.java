/** Shovels: user-defined bridges. Start with {@link io.leveret.node.bridge.shovel.ShovelPlanner}. */
@NullMarked
package io.leveret.node.bridge.shovel;

import org.jspecify.annotations.NullMarked;
