/** State that running nodes share outside the metadata: alarms, usage counts, liveness and link health. */
@NullMarked
package io.leveret.node.server.coordination;

import org.jspecify.annotations.NullMarked;
