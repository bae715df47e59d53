/** Reads RabbitMQ's configuration files and environment variables. */
@NullMarked
package io.leveret.model.settings;

import org.jspecify.annotations.NullMarked;
