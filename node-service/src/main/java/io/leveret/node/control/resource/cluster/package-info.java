/** The routes for nodes, membership, maintenance, health and diagnostics. */
@NullMarked
package io.leveret.node.control.resource.cluster;

import org.jspecify.annotations.NullMarked;
