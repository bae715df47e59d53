/** Commands for the status, membership, upgrade and recovery of a cluster. */
@NullMarked
package io.leveret.ctl.verb.cluster;

import org.jspecify.annotations.NullMarked;
