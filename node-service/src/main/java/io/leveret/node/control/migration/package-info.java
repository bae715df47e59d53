/** The routes that start, show and finish a migration from RabbitMQ. */
@NullMarked
package io.leveret.node.control.migration;

import org.jspecify.annotations.NullMarked;
