/** What MQTT needs from the cluster: one owner per client id, wills and retained messages. */
@NullMarked
package io.leveret.node.broker.mqtt;

import org.jspecify.annotations.NullMarked;
