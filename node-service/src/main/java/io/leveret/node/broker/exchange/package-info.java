/** The types of exchanges, and the routing of messages through them. Deterministic. */
@NullMarked
package io.leveret.node.broker.exchange;

import org.jspecify.annotations.NullMarked;
