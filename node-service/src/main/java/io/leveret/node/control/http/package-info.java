/** The HTTP layer of the control API: server, signatures, routing, limits and errors. */
@NullMarked
package io.leveret.node.control.http;

import org.jspecify.annotations.NullMarked;
