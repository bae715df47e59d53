/** The routes for shovels, federation and passive clusters. */
@NullMarked
package io.leveret.node.control.resource.bridge;

import org.jspecify.annotations.NullMarked;
