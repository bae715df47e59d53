/** The entry points of the CLI, which is compatible with rabbitmqctl. */
@NullMarked
package io.leveret.ctl;

import org.jspecify.annotations.NullMarked;
