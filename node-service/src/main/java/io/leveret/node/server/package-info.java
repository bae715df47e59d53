/** The composition root of a node, which creates, wires, starts and stops its components. */
@NullMarked
package io.leveret.node.server;

import org.jspecify.annotations.NullMarked;
