/** The CLI commands (verbs), with a package per area and a class per topic. {@link Verbs} lists them all. */
@NullMarked
package io.leveret.ctl.verb;

import org.jspecify.annotations.NullMarked;
