/** The HTTP client and the threads of the HTTP and OAuth 2 backends. */
@NullMarked
package io.leveret.node.broker.auth.httpclient;

import org.jspecify.annotations.NullMarked;
