/** The main job: mirrored and plain queues, policies and transactions, while nodes are killed. */
package io.leveret.system.queues;
