/** Orders and submits many definition changes so that clients see no harmful intermediate state. */
@NullMarked
package io.leveret.node.broker.schedule;

import org.jspecify.annotations.NullMarked;
