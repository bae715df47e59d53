package io.leveret.node.broker.auth;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.UndecodedText;
import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates the users in the cluster's definitions. Hashes passwords off the event loops. Thread-safe. */
final class InternalBackend implements AuthBackend {
    static final LoginResult WRONG_PASSWORD = new LoginResult.Refused("wrong password");
    private static final Logger LOG = LoggerFactory.getLogger(InternalBackend.class);
    private static final LoginResult UNKNOWN_USER = new LoginResult.Refused("no such user");

    private final Permissions permissions;
    private final Definitions definitions;
    private final Executor hasher;

    /** The users whose ambiguous password has been logged. Only successful logins add to it. */
    private final Set<UserName> warnedUsers = ConcurrentHashMap.newKeySet();

    InternalBackend(Permissions permissions, Executor hasher) {
        this.permissions = permissions;
        this.definitions = permissions.definitions();
        this.hasher = hasher;
    }

    static Account account(UserName user) {
        return new Account(user, List.of(), Account.NEVER, List.of());
    }

    @Override
    public String name() {
        return INTERNAL;
    }

    /** Fails with {@link LoginsOverloadedException} if too many passwords are queued for hashing. */
    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        try {
            UserDefinition definition = findUser(definitions.image(), user);
            return verify(definition, password)
                    .thenCompose(result -> result instanceof LoginResult.Accepted
                            ? CompletableFuture.completedFuture(result)
                            : recheckWhenCurrent(user, password, definition, result));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new LoginsOverloadedException("too many concurrent logins"));
        }
    }

    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return authenticate(user, null, notes);
    }

    /** Retries a refused login if the latest metadata shows that the user was just created or changed. */
    private CompletionStage<LoginResult> recheckWhenCurrent(
            String user, byte @Nullable [] password, @Nullable UserDefinition previous, LoginResult refusal) {
        return definitions
                .fetchLatest()
                .thenCompose(image -> {
                    UserDefinition current = findUser(image, user);
                    return Objects.equals(current, previous)
                            ? CompletableFuture.completedFuture(refusal)
                            : verify(current, password);
                })
                .exceptionally(error -> refusal);
    }

    private CompletableFuture<LoginResult> verify(@Nullable UserDefinition user, byte @Nullable [] password) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (user == null) {
                        return UNKNOWN_USER;
                    }
                    return password == null || checkPassword(user, password)
                            ? new LoginResult.Accepted(account(user.name()))
                            : WRONG_PASSWORD;
                },
                hasher);
    }

    /** Accepts a password that was stored with replacement characters, since its owner has no other, but warns. */
    private boolean checkPassword(UserDefinition user, byte[] password) {
        boolean matches = PasswordHash.matches(user.passwordHash(), user.hashingAlgorithm(), password);
        if (matches && UndecodedText.isIn(LosslessUtf8.decode(password)) && warnedUsers.add(user.name())) {
            LOG.warn(
                    "the password of user '{}' was not UTF-8 when it was set, so others may match it. Change it",
                    user.name());
        }
        return matches;
    }

    static @Nullable UserDefinition findUser(DefinitionsImage image, String user) {
        try {
            return image.user(new UserName(user));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public Authorizer authorizerFor(Account account) {
        return permissions.authorizerFor(account.name());
    }

    @Override
    public CompletionStage<Void> probe() {
        return CompletableFuture.allOf();
    }

    @Override
    public Duration timeout() {
        return Duration.ZERO;
    }
}
