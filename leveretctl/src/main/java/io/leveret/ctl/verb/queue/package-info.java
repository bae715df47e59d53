/** Commands for queues, their replicas and their messages. */
@NullMarked
package io.leveret.ctl.verb.queue;

import org.jspecify.annotations.NullMarked;
