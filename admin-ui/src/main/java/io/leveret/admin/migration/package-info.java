/** The HTTP API and page for migrating a running RabbitMQ cluster to this cluster. */
@NullMarked
package io.leveret.admin.migration;

import org.jspecify.annotations.NullMarked;
