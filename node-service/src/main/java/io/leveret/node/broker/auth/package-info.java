/** Authentication and authorization. */
@NullMarked
package io.leveret.node.broker.auth;

import org.jspecify.annotations.NullMarked;
