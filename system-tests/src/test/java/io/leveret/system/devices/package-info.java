/** A fleet of MQTT devices and their subscribers, and the checker for what they must observe. */
package io.leveret.system.devices;
