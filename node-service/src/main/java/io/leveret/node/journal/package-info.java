/** Message storage: the write-ahead log that all queues share, and the segments that hold older records. */
@NullMarked
package io.leveret.node.journal;

import org.jspecify.annotations.NullMarked;
