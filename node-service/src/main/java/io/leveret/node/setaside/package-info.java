/** Messages that belong to no queue any more, and wait for an operator: see docs/operating/recovery.md. */
@NullMarked
package io.leveret.node.setaside;

import org.jspecify.annotations.NullMarked;
