/** Commands for vhosts, policies and parameters, and for exporting and backing up a cluster. */
@NullMarked
package io.leveret.ctl.verb.definition;

import org.jspecify.annotations.NullMarked;
