package io.leveret.node.clients;

/** A user name and its password, which is never printed. */
public record Passcode(String login, String passcode) {
    @Override
    public String toString() {
        return "Passcode[" + login + "]";
    }
}
