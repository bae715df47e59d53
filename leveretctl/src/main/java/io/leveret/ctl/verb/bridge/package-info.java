/** Commands that connect clusters: shovels, federation, migration and passive clusters. */
@NullMarked
package io.leveret.ctl.verb.bridge;

import org.jspecify.annotations.NullMarked;
