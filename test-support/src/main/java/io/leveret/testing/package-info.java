/** What the tests of all modules share. See docs/internals/testing.md. */
@NullMarked
package io.leveret.testing;

import org.jspecify.annotations.NullMarked;
