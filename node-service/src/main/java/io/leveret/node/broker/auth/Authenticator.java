package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks names and passwords. Hashing runs on an executor of its own, never on an event loop. The clients of all
 * protocols share one {@link LoginThrottle}.
 */
public final class Authenticator {
    private final Definitions definitions;
    private final Executor hashing;
    private final Set<String> loopbackUsers;
    private final LongSupplier nanoTime;
    private final LoginAttempts attempts = new LoginAttempts();
    private final LoginThrottle throttle = new LoginThrottle();

    /**
     * @param hashing runs the checks; its owner bounds its queue
     * @param loopbackUsers names of users who may only come from this machine
     * @param nanoTime monotonic time in nanoseconds
     */
    public Authenticator(Definitions definitions, Executor hashing, Set<String> loopbackUsers, LongSupplier nanoTime) {
        this.definitions = definitions;
        this.hashing = hashing;
        this.loopbackUsers = Set.copyOf(loopbackUsers);
        this.nanoTime = nanoTime;
    }

    /** The login attempts of this node, for listings. Each protocol server counts its own. */
    public LoginAttempts attempts() {
        return attempts;
    }

    /** By how much answers to failed logins are delayed. */
    public LoginThrottle throttle() {
        return throttle;
    }

    /**
     * The login, or null when the user is unknown, the password is wrong, or the user may only come from this machine
     * and {@code from} is another. The stage completes on any thread; it fails with {@link LoginsOverloadedException}
     * when the password was not checked, because too many wait or {@link LoginThrottle#mayTry} refuses.
     */
    public CompletionStage<@Nullable Login> logIn(String user, byte[] password, InetAddress from) {
        if (!throttle.mayTry(user, from, nanoTime.getAsLong())) {
            return CompletableFuture.failedFuture(
                    new LoginsOverloadedException("too many failed logins as this user from this address"));
        }
        return logIn(
                user, from, known -> PasswordHash.matches(known.passwordHash(), known.hashingAlgorithm(), password));
    }

    /** Counts an attempt that named no user, or could not be read. */
    public void failedWithoutUser(String protocol, InetAddress from) {
        attempts.count(protocol, from, "", false);
        throttle.failed("", from, nanoTime.getAsLong());
    }

    /**
     * As {@link #logIn}, for a user who is already authenticated by a client certificate. It only checks that the user
     * exists.
     */
    public CompletionStage<@Nullable Login> logInVerified(String user, InetAddress from) {
        return logIn(user, from, known -> true);
    }

    private CompletionStage<@Nullable Login> logIn(String user, InetAddress from, Predicate<UserDefinition> proof) {
        return checked(user, from, proof).thenApply(login -> {
            if (login == null) {
                throttle.failed(user, from, nanoTime.getAsLong());
            } else {
                throttle.succeeded(user, from);
            }
            return login;
        });
    }

    private CompletionStage<@Nullable Login> checked(String user, InetAddress from, Predicate<UserDefinition> proof) {
        if (user.isEmpty() || (loopbackUsers.contains(user) && !from.isLoopbackAddress())) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            return CompletableFuture.supplyAsync(() -> check(known(definitions.image(), user), proof), hashing)
                    .thenCompose(checked -> checked.login == null
                            ? again(user, proof, checked)
                            : CompletableFuture.completedFuture(checked.login));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new LoginsOverloadedException("too many concurrent logins"));
        }
    }

    /** The user record that was checked, and the login if the check succeeded. */
    private record Checked(
            @Nullable UserDefinition known, @Nullable Login login) {}

    /**
     * Checks again after this node has caught up, because the user or the password may be new. Hashes only if the
     * record has changed.
     */
    private CompletionStage<@Nullable Login> again(String user, Predicate<UserDefinition> proof, Checked before) {
        return definitions
                .upToDate()
                .<@Nullable Login>thenCompose(image -> {
                    UserDefinition now = known(image, user);
                    return Objects.equals(now, before.known)
                            ? CompletableFuture.completedFuture(null)
                            : CompletableFuture.supplyAsync(() -> check(now, proof).login, hashing);
                })
                .exceptionally(fault -> null);
    }

    private static Checked check(@Nullable UserDefinition known, Predicate<UserDefinition> proof) {
        if (known == null || !proof.test(known)) {
            return new Checked(known, null);
        }
        return new Checked(known, new Login(known.name()));
    }

    private static @Nullable UserDefinition known(DefinitionsImage image, String user) {
        return isName(user) ? image.user(new UserName(user)) : null;
    }

    private static boolean isName(String user) {
        try {
            return !new UserName(user).value().isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
