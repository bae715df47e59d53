/** Messages with their properties and bodies, and sets of message ids. */
@NullMarked
package io.leveret.node.broker.message;

import org.jspecify.annotations.NullMarked;
