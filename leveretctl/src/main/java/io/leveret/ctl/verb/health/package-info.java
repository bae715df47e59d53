/** Health checks, and commands for the alarms and listeners that they check. */
@NullMarked
package io.leveret.ctl.verb.health;

import org.jspecify.annotations.NullMarked;
