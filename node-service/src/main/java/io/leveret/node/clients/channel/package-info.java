/** Protocol-independent channels: declarations, publishing, confirms, consumers and transactions. */
@NullMarked
package io.leveret.node.clients.channel;

import org.jspecify.annotations.NullMarked;
