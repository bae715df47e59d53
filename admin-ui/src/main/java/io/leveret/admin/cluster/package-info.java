/** The client of the control API, for the management UI and the HTTP API. */
@NullMarked
package io.leveret.admin.cluster;

import org.jspecify.annotations.NullMarked;
