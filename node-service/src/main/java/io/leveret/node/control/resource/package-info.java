/** The routes of the control API, one class for each kind of object. */
@NullMarked
package io.leveret.node.control.resource;

import org.jspecify.annotations.NullMarked;
