/** The authentication backend for OAuth 2 access tokens that are JWTs. */
@NullMarked
package io.leveret.node.broker.auth.oauth;

import org.jspecify.annotations.NullMarked;
