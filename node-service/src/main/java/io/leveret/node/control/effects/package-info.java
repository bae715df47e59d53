/** Predicts what a change of the definitions does to queues, routes, bridges and users. */
@NullMarked
package io.leveret.node.control.effects;

import org.jspecify.annotations.NullMarked;
