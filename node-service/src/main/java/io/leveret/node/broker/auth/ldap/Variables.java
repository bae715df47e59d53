package io.leveret.node.broker.auth.ldap;

import io.leveret.node.broker.auth.AccessCheck;
import org.jspecify.annotations.Nullable;

/**
 * The values of the variables in one login or check. Pure.
 *
 * @param dn null until the login has found it
 * @param question null during the login
 * @param isAnyName whether the check is about all names and routing keys at once, which therefore have no value
 */
record Variables(String user, @Nullable String dn, @Nullable AccessCheck question, boolean isAnyName) {

    static Variables ofLogin(String user, @Nullable String dn) {
        return new Variables(user, dn, null, false);
    }

    /** Null if the variable has no value here. */
    @Nullable
    String get(Variable variable) {
        return switch (variable) {
            case USERNAME -> user;
            case USER_DN -> dn;
            case AD_DOMAIN, AD_USER -> partOfName(variable);
            default -> question == null ? null : partOf(question, variable);
        };
    }

    /** The two parts of an Active Directory logon name, around its backslash. */
    private @Nullable String partOfName(Variable variable) {
        int backslash = user.indexOf('\\');
        if (backslash <= 0 || backslash == user.length() - 1) {
            return null;
        }
        return variable == Variable.AD_DOMAIN ? user.substring(0, backslash) : user.substring(backslash + 1);
    }

    private @Nullable String partOf(AccessCheck asked, Variable variable) {
        boolean isResource = asked.kind() != AccessCheck.Kind.VHOST;
        boolean isTopic = asked.kind() == AccessCheck.Kind.TOPIC;
        return switch (variable) {
            case VHOST -> asked.vhost().value();
            case RESOURCE -> isResource ? asked.kind().word() : null;
            case PERMISSION -> isResource ? asked.permission().word() : null;
            case NAME -> isResource && !isAnyName ? asked.name() : null;
            case ROUTING_KEY -> isTopic && !isAnyName ? asked.routingKey() : null;
            default -> null;
        };
    }
}
