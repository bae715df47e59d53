package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The users in the cluster's definitions. Hashing runs on an executor of its own, never on an event loop. Any thread. */
final class InternalBackend implements AuthBackend {
    static final LoginResult WRONG_PASSWORD = new LoginResult.Refused("wrong password");
    private static final LoginResult UNKNOWN = new LoginResult.Refused("no such user");

    private final Permissions permissions;
    private final Definitions definitions;
    private final Executor hashing;

    InternalBackend(Permissions permissions, Executor hashing) {
        this.permissions = permissions;
        this.definitions = permissions.definitions();
        this.hashing = hashing;
    }

    static Account account(UserName user) {
        return new Account(user, List.of(), Account.NEVER, List.of());
    }

    @Override
    public String name() {
        return INTERNAL;
    }

    /** Fails with {@link LoginsOverloadedException} when too many passwords wait for hashing. */
    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        try {
            UserDefinition known = known(definitions.image(), user);
            return check(known, password)
                    .thenCompose(result -> result instanceof LoginResult.Accepted
                            ? CompletableFuture.completedFuture(result)
                            : again(user, password, known, result));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new LoginsOverloadedException("too many concurrent logins"));
        }
    }

    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return authenticate(user, null, notes);
    }

    /**
     * Checks again after this node has caught up, because the user or the password may be new. Hashes only if the
     * record has changed.
     */
    private CompletionStage<LoginResult> again(
            String user, byte @Nullable [] password, @Nullable UserDefinition before, LoginResult refusal) {
        return definitions
                .upToDate()
                .thenCompose(image -> {
                    UserDefinition now = known(image, user);
                    return Objects.equals(now, before)
                            ? CompletableFuture.completedFuture(refusal)
                            : check(now, password);
                })
                .exceptionally(fault -> refusal);
    }

    private CompletableFuture<LoginResult> check(@Nullable UserDefinition known, byte @Nullable [] password) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (known == null) {
                        return UNKNOWN;
                    }
                    return password == null
                                    || PasswordHash.matches(known.passwordHash(), known.hashingAlgorithm(), password)
                            ? new LoginResult.Accepted(account(known.name()))
                            : WRONG_PASSWORD;
                },
                hashing);
    }

    static @Nullable UserDefinition known(DefinitionsImage image, String user) {
        try {
            return image.user(new UserName(user));
        } catch (IllegalArgumentException invalidName) {
            return null;
        }
    }

    @Override
    public Authorizer rights(Account account) {
        return permissions.rights(account.name());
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
