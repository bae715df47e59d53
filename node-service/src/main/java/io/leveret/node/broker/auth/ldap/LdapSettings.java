package io.leveret.node.broker.auth.ldap;

import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendSettings;
import java.util.function.LongSupplier;

/** The settings of the LDAP backend ({@code auth_ldap.*}). */
public record LdapSettings(ServerSettings servers, LoginSettings logins, Queries queries) implements BackendSettings {
    @Override
    public AuthBackend open(LongSupplier currentTimeMillis) {
        ServerPool pool = new ServerPool(servers, currentTimeMillis);
        return new LdapBackend(pool, new AccessSearcher(pool, currentTimeMillis), logins, queries);
    }
}
