package io.leveret.node.broker.auth;

/**
 * One entry of {@code auth_backends}.
 *
 * @param authn the name of the backend that checks the password
 * @param authz that of the one that gives the rights
 */
public record ChainLink(String authn, String authz) {
    public static final ChainLink INTERNAL = new ChainLink(AuthBackend.INTERNAL, AuthBackend.INTERNAL);

    /** Reads what {@link #toString} writes. */
    public static ChainLink parse(String text) {
        int plusIndex = text.indexOf('+');
        return plusIndex < 0
                ? new ChainLink(text, text)
                : new ChainLink(text.substring(0, plusIndex), text.substring(plusIndex + 1));
    }

    /** Whether the secret of a login is a token, which names its user and can be renewed. */
    public boolean usesTokens() {
        return authn.equals(AuthBackend.OAUTH2);
    }

    @Override
    public String toString() {
        return authn.equals(authz) ? authn : authn + "+" + authz;
    }
}
