/** The OpenID Connect client for single sign-on. It only obtains tokens, which the nodes then authorise. */
@NullMarked
package io.leveret.admin.sso;

import org.jspecify.annotations.NullMarked;
