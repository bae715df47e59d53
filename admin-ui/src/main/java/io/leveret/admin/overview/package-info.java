/** The overview, cluster and node pages, and the related HTTP API. */
@NullMarked
package io.leveret.admin.overview;

import org.jspecify.annotations.NullMarked;
