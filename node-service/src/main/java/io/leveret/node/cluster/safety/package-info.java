/** What is true of a queue's safety now, and what would be without some nodes. */
@NullMarked
package io.leveret.node.cluster.safety;

import org.jspecify.annotations.NullMarked;
