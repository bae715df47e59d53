/** The routes for vhosts, exchanges, queues, messages, connections, policies and parameters. */
@NullMarked
package io.leveret.node.control.resource.broker;

import org.jspecify.annotations.NullMarked;
