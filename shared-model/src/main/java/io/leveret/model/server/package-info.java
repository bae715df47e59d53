/** Code shared by the servers of the node and the admin. Its dependencies are not available to the CLI. */
@NullMarked
package io.leveret.model.server;

import org.jspecify.annotations.NullMarked;
