/** Code shared by the node and the admin UI. The CLI lacks the libraries that it depends on. */
@NullMarked
package io.leveret.model.server;

import org.jspecify.annotations.NullMarked;
