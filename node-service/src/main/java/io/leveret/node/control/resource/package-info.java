/** Code shared by the routes of the control API, which are in the subpackages. */
@NullMarked
package io.leveret.node.control.resource;

import org.jspecify.annotations.NullMarked;
