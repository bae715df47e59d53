/** Counts and samples discarded messages, and names the responsible setting: see docs/operating/missing-messages.md. */
@NullMarked
package io.leveret.node.broker.discard;

import org.jspecify.annotations.NullMarked;
