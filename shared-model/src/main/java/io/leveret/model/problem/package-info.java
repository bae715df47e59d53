/** The list of problems that the nodes compute, and that the UI, the CLI and the metrics show. */
@NullMarked
package io.leveret.model.problem;

import org.jspecify.annotations.NullMarked;
