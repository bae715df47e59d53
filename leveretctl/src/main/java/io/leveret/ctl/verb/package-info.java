/** The verbs, one class for each topic. {@link Verbs} lists them all. */
@NullMarked
package io.leveret.ctl.verb;

import org.jspecify.annotations.NullMarked;
