package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.model.api.Tag;
import io.leveret.model.api.UserOperations;
import io.leveret.model.control.AuthenticatedUser;
import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.AuthenticatedPrincipal;

/**
 * An authenticated user with its tags, and the vhosts in which it has a permission.
 *
 * @param stamp changes whenever the user's password or tags change
 * @param external null for an internal user. Only internal users are stored in a session.
 * @param hasNameClash whether a different, internal user has the same name
 */
public record SignedInUser(
        String name,
        List<String> tags,
        List<String> vhosts,
        String stamp,
        AuthenticatedUser.@Nullable External external,
        boolean hasNameClash)
        implements AuthenticatedPrincipal, Serializable {
    private static final String INTERNAL = "internal";

    /** Converts an authenticated user. For an external user, checks whether an internal one has the same name. */
    public static SignedInUser of(AuthenticatedUser user, BrokerQueries queries) {
        AuthenticatedUser.External external = user.external();
        boolean hasNameClash = external != null
                && !external.backend().contains(INTERNAL)
                && !Tag.ADMINISTRATOR.isGrantedBy(user.tags())
                && queries.find(UserOperations.GET.at(user.name())).isPresent();
        return new SignedInUser(
                user.name(),
                List.copyOf(user.tags()),
                List.copyOf(user.vhosts()),
                user.stamp(),
                external,
                hasNameClash);
    }

    /** Returns an identifier that distinguishes this user from users of the same name in other backends. */
    public String identity() {
        return identity(name, external);
    }

    static String identity(String name, AuthenticatedUser.@Nullable External external) {
        return external == null ? name : external.backend() + '\0' + name;
    }

    String credential() {
        return external == null ? name : external.ticket();
    }

    /** Whether the permissions come from an internal user, even if another backend checked the password. */
    public boolean isInternal() {
        return external == null || external.backend().endsWith(INTERNAL);
    }

    /** Whether connections and limits of the given user name belong to this user, and not possibly to a namesake. */
    public boolean owns(String user) {
        return name.equals(user) && !hasNameClash;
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

    /** Whether the user may see the vhost's objects, which requires a permission in it or the administrator tag. */
    public boolean maySee(String vhost) {
        return isAdministrator() || vhosts.contains(vhost);
    }

    /** Whether this user may see the connections, channels and consumers of the given user. */
    public boolean maySeeClientsOf(String user) {
        return has(Tag.MONITORING) || owns(user);
    }

    /** Whether the vhost appears in this user's vhost list. The monitoring tag shows all vhosts. */
    public boolean mayList(String vhost) {
        return has(Tag.MONITORING) || vhosts.contains(vhost);
    }
}
