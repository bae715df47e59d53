package io.leveret.node.auth.ldap;

/** A server that works has answered a bind or a search with an error. */
final class RejectedException extends Exception {
    RejectedException(String reason) {
        super(reason, null, false, false);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
