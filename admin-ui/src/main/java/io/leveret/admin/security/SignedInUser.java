package io.leveret.admin.security;

import io.leveret.model.control.AuthenticatedUser;
import java.io.Serializable;
import java.util.List;
import org.springframework.security.core.AuthenticatedPrincipal;

/**
 * An authenticated user, with the rights that the tags give.
 *
 * @param vhosts the vhosts in which the user has a permission
 * @param stamp another one means that the user has a new password or other tags
 */
public record SignedInUser(String name, List<String> tags, List<String> vhosts, String stamp)
        implements AuthenticatedPrincipal, Serializable {
    public static SignedInUser of(AuthenticatedUser user) {
        return new SignedInUser(user.name(), List.copyOf(user.tags()), List.copyOf(user.vhosts()), user.stamp());
    }

    @Override
    public String getName() {
        return name;
    }

    /** Every tag but management implies management; administrator implies all. */
    public boolean has(Tag tag) {
        return tags.contains(tag.word())
                || tags.contains(Tag.ADMINISTRATOR.word())
                || (tag == Tag.MANAGEMENT
                        && (tags.contains(Tag.MONITORING.word()) || tags.contains(Tag.POLICYMAKER.word())));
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
        return has(Tag.MONITORING) || name.equals(user);
    }

    /** Whether the list of vhosts shows this one. With the tag monitoring it shows all. */
    public boolean mayList(String vhost) {
        return has(Tag.MONITORING) || vhosts.contains(vhost);
    }
}
