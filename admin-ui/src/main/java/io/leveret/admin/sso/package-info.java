/** The OpenID Connect client for single sign-on. It gets tokens; only a node decides what they allow. */
@NullMarked
package io.leveret.admin.sso;

import org.jspecify.annotations.NullMarked;
