/**
 * Bridges: each takes messages from a queue or an exchange of one broker, and gives them to another broker. Shovels,
 * federation links and migrations are bridges. Start with {@link io.leveret.node.bridge.BridgeManager}, then
 * {@link io.leveret.node.bridge.Bridge}.
 */
@NullMarked
package io.leveret.node.bridge;

import org.jspecify.annotations.NullMarked;
