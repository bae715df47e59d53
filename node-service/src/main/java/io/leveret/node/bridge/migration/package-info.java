/** The move from a running RabbitMQ cluster to this one: what is moved, and the links that move it. */
@NullMarked
package io.leveret.node.bridge.migration;

import org.jspecify.annotations.NullMarked;
