/** The same random requests go to Leveret and to RabbitMQ, and the answers are compared. */
package io.leveret.system.differential;
