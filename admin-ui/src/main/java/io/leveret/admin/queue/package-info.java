/** The HTTP API and pages for queues. */
@NullMarked
package io.leveret.admin.queue;

import org.jspecify.annotations.NullMarked;
