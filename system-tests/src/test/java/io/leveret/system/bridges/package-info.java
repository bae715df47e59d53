/** Shovels, federation, migration and a second site, also with RabbitMQ at the other end. */
package io.leveret.system.bridges;
