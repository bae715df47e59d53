/** The routes of the control API, with one class per resource type. */
@NullMarked
package io.leveret.node.control.resource;

import org.jspecify.annotations.NullMarked;
