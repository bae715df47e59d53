/** Node cleanup, which forgets the members that are down and that peer discovery no longer lists. */
@NullMarked
package io.leveret.node.server.cleanup;

import org.jspecify.annotations.NullMarked;
