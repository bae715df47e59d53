package io.leveret.node.broker.auth.ldap;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The name and password with which a connection binds.
 *
 * @param password the password's bytes as Latin-1 characters, since a client's password need not be UTF-8
 * @param setting the key that configures this account; null for a user
 */
public record Identity(
        String name, String password, @Nullable String setting) {
    public static final Identity ANONYMOUS = new Identity("", "", "anon");

    public static Identity service(String setting, String name, String password) {
        return new Identity(name, latin1(password.getBytes(StandardCharsets.UTF_8)), setting);
    }

    static Identity user(String name, byte[] password) {
        return new Identity(name, latin1(password), null);
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    byte[] passwordBytes() {
        return password.getBytes(StandardCharsets.ISO_8859_1);
    }

    boolean isUser() {
        return setting == null;
    }

    boolean isService() {
        return !isUser() && !equals(ANONYMOUS);
    }

    /** Compares only name and password, because two different settings often configure the same service account. */
    boolean hasSameCredentials(Identity other) {
        return name.equals(other.name) && password.equals(other.password);
    }

    @Override
    public String toString() {
        return name;
    }
}
