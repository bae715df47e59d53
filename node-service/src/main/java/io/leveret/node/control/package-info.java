/** The node's HTTP API, used by the admin UI and the CLI. Start with {@link io.leveret.node.control.ControlApi}. */
@NullMarked
package io.leveret.node.control;

import org.jspecify.annotations.NullMarked;
