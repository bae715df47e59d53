/** Migration from a running RabbitMQ cluster to this one: selects the objects to migrate, and plans their links. */
@NullMarked
package io.leveret.node.bridge.migration;

import org.jspecify.annotations.NullMarked;
