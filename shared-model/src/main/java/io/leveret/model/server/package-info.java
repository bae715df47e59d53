/** What the servers of a node and of the admin share. The CLI lacks the libraries of this package. */
@NullMarked
package io.leveret.model.server;

import org.jspecify.annotations.NullMarked;
