/** Test utilities shared by all modules. See docs/internals/testing.md. */
@NullMarked
package io.leveret.testing;

import org.jspecify.annotations.NullMarked;
