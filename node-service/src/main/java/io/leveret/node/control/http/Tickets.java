package io.leveret.node.control.http;

import io.leveret.model.Digests;
import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.server.AesGcm;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.ChainLink;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an authenticated user for requests between the admin server and the nodes. An internal user is sent by name,
 * and an external user as a "ticket" encrypted with the cluster secret. A ticket is too long to be mistaken for a user
 * name. Thread-safe.
 */
public final class Tickets {
    private static final byte[] NO_ASSOCIATED_DATA = {};
    /** A ticket's plaintext is padded to a multiple of this size, which also hides the length of the password. */
    private static final int BLOCK_BYTES = 256;

    private final AesGcm cipher;
    private final byte[] digestKey;

    /** A decrypted ticket. {@code password} is used to revalidate the login, and is null if that is not needed. */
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
        byte[] secretBytes = secret.strip().getBytes(StandardCharsets.UTF_8);
        this.cipher = AesGcm.withDerivedKeys(salt -> deriveKey(secretBytes, salt), randomness::fill);
        this.digestKey =
                Digests.hmacSha256(secretBytes).doFinal("leveret-digest-1".getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns a digest that is equal on all nodes, and from which a password in its input cannot be guessed. */
    public Mac newKeyedDigest() {
        return Digests.hmacSha256(digestKey);
    }

    private static byte[] deriveKey(byte[] secret, byte[] salt) {
        Mac mac = Digests.hmacSha256(secret);
        mac.update("leveret-ticket-1\n".getBytes(StandardCharsets.US_ASCII));
        return mac.doFinal(salt);
    }

    /** Encodes a login for a request to another node: as the user name if internal, else as an encrypted ticket. */
    public String encodeCaller(Login login) {
        return login.isInternal() ? login.user().value() : encrypt(new Ticket(login, null));
    }

    /** Inverse of {@link #encodeCaller}: accepts either a plain user name or an encrypted ticket. */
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
        String encoded = cipher.encrypt(padded, NO_ASSOCIATED_DATA);
        if (encoded.length() > AuthenticatedUser.External.TICKET_MAX) {
            throw ControlApiException.badRequest("the scopes of user '" + login.user() + "' take " + encoded.length()
                    + " characters, and the HTTP API allows " + AuthenticatedUser.External.TICKET_MAX
                    + ". Use fewer scopes, with wildcards");
        }
        return encoded;
    }

    /** Decrypts a ticket, and rejects the request if this cluster did not issue it. */
    public Ticket decrypt(String encoded) {
        byte[] json = cipher.decrypt(encoded, NO_ASSOCIATED_DATA).orElseThrow(ControlApiException::loginFailed);
        try {
            Content content = Json.convert(Json.parse(json), Content.class);
            Account account = new Account(new UserName(content.name), content.tags, content.expiry, content.state);
            return new Ticket(new Login(ChainLink.parse(content.link), account, content.peer), content.password);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.loginFailed();
        }
    }
}
