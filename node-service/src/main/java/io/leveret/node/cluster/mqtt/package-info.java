/** Keeps MQTT client ids, wills and retained messages in compacted queues: see docs/internals/mqtt.md. */
@NullMarked
package io.leveret.node.cluster.mqtt;

import org.jspecify.annotations.NullMarked;
