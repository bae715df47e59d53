/** The CLI commands (verbs), with one class per topic. {@link Verbs} lists them all. */
@NullMarked
package io.leveret.ctl.verb;

import org.jspecify.annotations.NullMarked;
