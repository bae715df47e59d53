/** The LDAP authentication backend. Start with {@link io.leveret.node.broker.auth.ldap.LdapBackend}. */
@NullMarked
package io.leveret.node.broker.auth.ldap;

import org.jspecify.annotations.NullMarked;
