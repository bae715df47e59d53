/** The responses of the HTTP API. Only these classes contain RabbitMQ's JSON field names. */
@NullMarked
package io.leveret.model.view;

import org.jspecify.annotations.NullMarked;
