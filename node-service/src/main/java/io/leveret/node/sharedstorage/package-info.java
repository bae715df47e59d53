/**
 * Failover on shared storage: several processes share one data directory, and a lease determines which of them runs the
 * node. Each new owner gets its own subdirectory, initialised with the previous owner's data.
 */
@NullMarked
package io.leveret.node.sharedstorage;

import org.jspecify.annotations.NullMarked;
