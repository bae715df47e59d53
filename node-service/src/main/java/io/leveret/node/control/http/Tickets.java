package io.leveret.node.control.http;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.ChainLink;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a login for transport between the admin and the nodes. An internal user is sent as its name. Any other login
 * is sent as a ticket, encrypted with the cluster secret. A ticket is longer than any user name, so no release can
 * mistake it for one. Thread-safe.
 */
public final class Tickets {
    private static final String MAC_ALGORITHM = "HmacSHA256";
    private static final int SALT_BYTES = 24;
    private static final int TAG_BITS = 128;
    /** Content is padded to a multiple of this size, which also hides the length of a password. */
    private static final int BLOCK_BYTES = 256;

    private final SecretKeySpec secret;
    private final Randomness randomness;

    /** @param password used to revalidate the login; null if not needed */
    public record Ticket(Login login, @Nullable String password) {
        @Override
        public String toString() {
            return "Ticket[" + login.user() + "]";
        }
    }

    record Content(
            String link,
            String name,
            List<String> tags,
            long expiry,
            List<String> state,
            String peer,
            @Nullable String password) {}

    public Tickets(String secret, Randomness randomness) {
        this.secret = new SecretKeySpec(secret.strip().getBytes(StandardCharsets.UTF_8), MAC_ALGORITHM);
        this.randomness = randomness;
    }

    /** Encodes the login as a user name or ticket, for a request to another node. */
    public String encodeCaller(Login login) {
        return login.isInternal() ? login.user().value() : encrypt(new Ticket(login, null));
    }

    /** Decodes a user name or ticket. */
    public Login decodeCaller(String caller) {
        return ShortString.fits(caller)
                ? new Login(new UserName(caller))
                : decrypt(caller).login();
    }

    public String encrypt(Ticket ticket) {
        Login login = ticket.login();
        Account account = login.account();
        byte[] json = Json.toBytes(new Content(
                login.link().toString(),
                account.name().value(),
                account.tags(),
                account.expiresAtMillis(),
                account.state(),
                login.peerHost(),
                ticket.password()));
        byte[] padded = Arrays.copyOf(json, (json.length / BLOCK_BYTES + 1) * BLOCK_BYTES);
        Arrays.fill(padded, json.length, padded.length, (byte) ' ');
        byte[] salt = new byte[SALT_BYTES];
        randomness.fill(salt);
        byte[] encrypted = Arrays.copyOf(salt, SALT_BYTES + padded.length + TAG_BITS / Byte.SIZE);
        try {
            cipher(Cipher.ENCRYPT_MODE, salt).doFinal(padded, 0, padded.length, encrypted, SALT_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES-GCM", e);
        }
        String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(encrypted);
        if (encoded.length() > AuthenticatedUser.External.TICKET_MAX) {
            throw ControlApiException.badRequest("the scopes of user '" + login.user() + "' take " + encoded.length()
                    + " characters, and the HTTP API allows " + AuthenticatedUser.External.TICKET_MAX
                    + ". Use fewer scopes, with wildcards");
        }
        return encoded;
    }

    /** Decrypts a ticket, and rejects the request if this cluster did not issue it. */
    public Ticket decrypt(String encoded) {
        try {
            byte[] encrypted = Base64.getUrlDecoder().decode(encoded);
            if (encrypted.length < SALT_BYTES + BLOCK_BYTES) {
                throw ControlApiException.loginFailed();
            }
            byte[] json = cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(encrypted, SALT_BYTES))
                    .doFinal(encrypted, SALT_BYTES, encrypted.length - SALT_BYTES);
            Content content = Json.convert(Json.parse(json), Content.class);
            Account account = new Account(new UserName(content.name), content.tags, content.expiry, content.state);
            return new Ticket(new Login(ChainLink.parse(content.link), account, content.peer), content.password);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw ControlApiException.loginFailed();
        }
    }

    /** Creates the cipher. Each ticket has its own key, derived from the salt, so a constant IV is safe. */
    private Cipher cipher(int mode, byte[] salt) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(MAC_ALGORITHM);
        mac.init(secret);
        mac.update("leveret-ticket-1\n".getBytes(StandardCharsets.US_ASCII));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(mac.doFinal(salt), "AES"), new GCMParameterSpec(TAG_BITS, new byte[12]));
        return cipher;
    }
}
