package io.leveret.node.broker.auth.ldap;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import org.jspecify.annotations.Nullable;

/**
 * The values of the variables during one login or access check. Deterministic.
 *
 * @param dn null until the login has resolved it
 * @param accessCheck null for the patterns of a login
 * @param isAnyName whether the check covers all resource names and routing keys, which then have no value
 */
record Variables(String user, @Nullable String dn, @Nullable AccessCheck accessCheck, boolean isAnyName) {

    /** As in RabbitMQ, the variable stays as it is written in the tag queries of a login that names no vhost. */
    private static final VhostName NO_VHOST = new VhostName(Variable.VHOST.toString());

    static Variables ofLogin(String user, @Nullable String dn) {
        return new Variables(user, dn, null, false);
    }

    /** Returns the variables of tag queries, which are those of a vhost check. */
    static Variables ofTags(String user, String dn, @Nullable VhostName vhost) {
        return new Variables(user, dn, AccessCheck.vhost(vhost == null ? NO_VHOST : vhost, ""), false);
    }

    /** Returns the variable's value, or null if it has none in this context. */
    @Nullable
    String get(Variable variable) {
        return switch (variable) {
            case USERNAME -> user;
            case USER_DN -> dn;
            case AD_DOMAIN, AD_USER -> logonNamePart(variable);
            default -> accessCheck == null ? null : valueFrom(accessCheck, variable);
        };
    }

    /** Returns the domain or user of an Active Directory logon name, which are separated by a backslash. */
    private @Nullable String logonNamePart(Variable variable) {
        int backslash = user.indexOf('\\');
        if (backslash <= 0 || backslash == user.length() - 1) {
            return null;
        }
        return variable == Variable.AD_DOMAIN ? user.substring(0, backslash) : user.substring(backslash + 1);
    }

    private @Nullable String valueFrom(AccessCheck check, Variable variable) {
        boolean isResource = check.kind() != AccessCheck.Kind.VHOST;
        boolean isTopic = check.kind() == AccessCheck.Kind.TOPIC;
        return switch (variable) {
            case VHOST -> check.vhost().value();
            case RESOURCE -> isResource ? check.kind().lowerCaseName() : null;
            case PERMISSION -> isResource ? check.permission().lowerCaseName() : null;
            case NAME -> isResource && !isAnyName ? check.name() : null;
            case ROUTING_KEY -> isTopic && !isAnyName ? check.routingKey() : null;
            case CLIENT_ID, TOPIC_CLIENT_ID -> check.clientId().isEmpty() ? null : check.clientId();
            default -> null;
        };
    }
}
