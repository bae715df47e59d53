/** Commands that connect clusters: shovels, federation, migration and active-passive replication. */
@NullMarked
package io.leveret.ctl.verb.bridge;

import org.jspecify.annotations.NullMarked;
