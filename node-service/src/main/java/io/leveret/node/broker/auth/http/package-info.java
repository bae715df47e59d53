/** The authentication backend that asks an HTTP service. */
@NullMarked
package io.leveret.node.broker.auth.http;

import org.jspecify.annotations.NullMarked;
