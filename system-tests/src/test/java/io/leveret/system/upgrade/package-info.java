/** Upgrades from earlier releases, which are built from the git history. */
package io.leveret.system.upgrade;
