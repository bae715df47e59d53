/** Checks a data directory's formats, and converts those of release 0.1.0: see docs/operating/upgrading.md. */
@NullMarked
package io.leveret.node.upgrade;

import org.jspecify.annotations.NullMarked;
