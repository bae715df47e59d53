package io.leveret.admin.web.page;

import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.Tag;

/** Thrown when the user is not allowed to view a page or to make a change from it. */
public final class NoAccessException extends RuntimeException {
    private NoAccessException(String message) {
        super(message);
    }

    /** Throws unless the user has the tag. */
    public static void requireTag(SignedInUser user, Tag tag) {
        if (!user.has(tag)) {
            throw new NoAccessException("This requires the tag " + tag.word() + "; " + user.name() + " has "
                    + (user.tags().isEmpty() ? "none" : String.join(", ", user.tags())) + ".");
        }
    }

    /** Throws unless the user may see the vhost. */
    public static void requireVhostAccess(SignedInUser user, String vhost) {
        if (!user.maySee(vhost)) {
            throw new NoAccessException(user.name() + " has no permission in the virtual host " + vhost + ".");
        }
    }

    /** Throws unless the user may set policies of the vhost. */
    public static void requirePolicyAccess(SignedInUser user, String vhost) {
        requireTag(user, Tag.POLICYMAKER);
        requireVhostAccess(user, vhost);
    }
}
