/** Moves messages from one queue to others on an operator's request: see docs/operating/management-ui.md. */
@NullMarked
package io.leveret.node.broker.move;

import org.jspecify.annotations.NullMarked;
