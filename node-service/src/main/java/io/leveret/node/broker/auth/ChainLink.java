package io.leveret.node.broker.auth;

/** One entry of {@code auth_backends}: the backend that verifies passwords, and the one that grants permissions. */
public record ChainLink(String authn, String authz) {
    public static final ChainLink INTERNAL = new ChainLink(AuthBackend.INTERNAL, AuthBackend.INTERNAL);

    /** Parses the format of {@link #toString}. */
    public static ChainLink parse(String text) {
        int plus = text.indexOf('+');
        return plus < 0 ? new ChainLink(text, text) : new ChainLink(text.substring(0, plus), text.substring(plus + 1));
    }

    /** Returns whether the login secret is a token, which identifies its user and can be renewed. */
    public boolean usesTokens() {
        return BackendType.of(authn).usesTokens;
    }

    @Override
    public String toString() {
        return authn.equals(authz) ? authn : authn + "+" + authz;
    }
}
