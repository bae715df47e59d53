/** The diagram of exchanges, bindings and queues. */
@NullMarked
package io.leveret.admin.topology;

import org.jspecify.annotations.NullMarked;
