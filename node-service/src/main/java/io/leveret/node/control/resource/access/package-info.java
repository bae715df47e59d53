/** The routes for authentication, users and permissions. */
@NullMarked
package io.leveret.node.control.resource.access;

import org.jspecify.annotations.NullMarked;
