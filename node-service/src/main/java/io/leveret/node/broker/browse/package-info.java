/** Reads, matches and explains a queue's messages without delivering them: see docs/operating/failed-messages.md. */
@NullMarked
package io.leveret.node.broker.browse;

import org.jspecify.annotations.NullMarked;
