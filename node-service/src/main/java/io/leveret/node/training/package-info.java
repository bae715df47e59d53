/** The client workload that {@code Training} runs to load classes and warm up the JIT. */
@NullMarked
package io.leveret.node.training;

import org.jspecify.annotations.NullMarked;
