package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.model.control.AuthenticatedUser;
import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.AuthenticatedPrincipal;

/**
 * An authenticated user, with the rights that the tags give.
 *
 * @param vhosts the vhosts in which the user has a permission
 * @param stamp another one means that the user has a new password or other tags
 * @param external null for an internal user. Only those are kept in a session.
 * @param hasNamesake whether an internal user, who is somebody else, has the same name
 */
public record SignedInUser(
        String name,
        List<String> tags,
        List<String> vhosts,
        String stamp,
        AuthenticatedUser.@Nullable External external,
        boolean hasNamesake)
        implements AuthenticatedPrincipal, Serializable {
    private static final String INTERNAL = "internal";

    /** @param queries is asked for a namesake, unless that makes no difference */
    public static SignedInUser of(AuthenticatedUser user, BrokerQueries queries) {
        AuthenticatedUser.External external = user.external();
        boolean hasNamesake = external != null
                && !external.backend().contains(INTERNAL)
                && !Tag.ADMINISTRATOR.isGrantedBy(user.tags())
                && queries.find(ControlPath.of("users", user.name()), Object.class)
                        .isPresent();
        return new SignedInUser(
                user.name(), List.copyOf(user.tags()), List.copyOf(user.vhosts()), user.stamp(), external, hasNamesake);
    }

    /** Tells this user from those of other backends with the same name. */
    public String identity() {
        return identity(name, external);
    }

    static String identity(String name, AuthenticatedUser.@Nullable External external) {
        return external == null ? name : external.backend() + '\0' + name;
    }

    String credential() {
        return external == null ? name : external.ticket();
    }

    /** Whether the rights are those of an internal user. Another backend may have checked the password. */
    public boolean isInternal() {
        return external == null || external.backend().endsWith(INTERNAL);
    }

    /** Whether the connections and limits under this name are the user's own. They do not say which backend they are from. */
    public boolean owns(String user) {
        return name.equals(user) && !hasNamesake;
    }

    @Override
    public String getName() {
        return name;
    }

    public boolean has(Tag tag) {
        return tag.isGrantedBy(tags);
    }

    public boolean isAdministrator() {
        return has(Tag.ADMINISTRATOR);
    }

    /** Whether the user may see objects of the vhost: with a permission in it, or as an administrator. */
    public boolean maySee(String vhost) {
        return isAdministrator() || vhosts.contains(vhost);
    }

    /** Whether the user may see the connections, channels and consumers of this one. */
    public boolean maySeeClientsOf(String user) {
        return has(Tag.MONITORING) || owns(user);
    }

    /** Whether the list of vhosts shows this one. With the tag monitoring it shows all. */
    public boolean mayList(String vhost) {
        return has(Tag.MONITORING) || vhosts.contains(vhost);
    }
}
