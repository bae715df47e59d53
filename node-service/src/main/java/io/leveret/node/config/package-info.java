/** The settings of a node, read from its environment. Start with {@link io.leveret.node.config.NodeConfig}. */
@NullMarked
package io.leveret.node.config;

import org.jspecify.annotations.NullMarked;
