/** MQTT 3.1, 3.1.1 and 5, over TCP and WebSocket. A connection is one channel, and a session is its queues and their bindings. */
@NullMarked
package io.leveret.node.mqtt;

import org.jspecify.annotations.NullMarked;
