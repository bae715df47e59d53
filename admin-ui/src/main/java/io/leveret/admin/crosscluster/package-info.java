/** The HTTP API and page for replication between an active and a passive cluster. */
@NullMarked
package io.leveret.admin.crosscluster;

import org.jspecify.annotations.NullMarked;
