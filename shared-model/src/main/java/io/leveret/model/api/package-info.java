/** Declares each operation of the control API and the HTTP API once, for the node, the admin and the CLI. */
@NullMarked
package io.leveret.model.api;

import org.jspecify.annotations.NullMarked;
