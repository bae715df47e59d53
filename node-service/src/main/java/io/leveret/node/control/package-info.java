/** The node's HTTP API for the admin and the CLI. {@link io.leveret.node.control.ControlApi} lists its resources. */
@NullMarked
package io.leveret.node.control;

import org.jspecify.annotations.NullMarked;
