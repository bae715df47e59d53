/** The node's HTTP API, used by the admin UI and the CLI. {@code ControlApi} assembles it. */
@NullMarked
package io.leveret.node.control;

import org.jspecify.annotations.NullMarked;
