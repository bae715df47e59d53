/** What running nodes tell each other outside the metadata: alarms, usage, liveness, and the barrier after a declare. */
@NullMarked
package io.leveret.node.server.coordination;

import org.jspecify.annotations.NullMarked;
