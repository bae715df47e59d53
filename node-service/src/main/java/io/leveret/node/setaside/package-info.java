/** Storage for orphaned messages that await an operator's decision: see docs/operating/recovery.md. */
@NullMarked
package io.leveret.node.setaside;

import org.jspecify.annotations.NullMarked;
