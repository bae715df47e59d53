/** Bridge plans, which describe the source, the target and the message transformations of each bridge. */
@NullMarked
package io.leveret.node.bridge.plan;

import org.jspecify.annotations.NullMarked;
