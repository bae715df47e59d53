/** The rules that find problems in a queue's flow of messages. Deterministic. */
@NullMarked
package io.leveret.node.broker.diagnosis;

import org.jspecify.annotations.NullMarked;
