/**
 * Bridges, which consume messages from a queue or exchange of one broker and publish them to another. Shovels,
 * federation links and migrations are bridges. Start with {@link io.leveret.node.bridge.BridgeManager}, then
 * {@link io.leveret.node.bridge.Bridge}.
 */
@NullMarked
package io.leveret.node.bridge;

import org.jspecify.annotations.NullMarked;
