/** Backup files, and the transfer of messages between them and a cluster. */
@NullMarked
package io.leveret.ctl.backup;

import org.jspecify.annotations.NullMarked;
