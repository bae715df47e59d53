/** The authentication backend that delegates to an HTTP service. */
@NullMarked
package io.leveret.node.broker.auth.http;

import org.jspecify.annotations.NullMarked;
