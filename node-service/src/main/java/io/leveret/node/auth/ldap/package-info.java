/** Logins and rights from an LDAP directory. Start with {@link io.leveret.node.auth.ldap.LdapBackend}. */
@NullMarked
package io.leveret.node.auth.ldap;

import org.jspecify.annotations.NullMarked;
