/**
 * Bridges consume from a queue or exchange of one broker and publish to another. Shovels, federation links and
 * migrations are bridges. Start with {@code BridgeManager}, then {@code Bridge}.
 */
@NullMarked
package io.leveret.node.bridge;

import org.jspecify.annotations.NullMarked;
