package io.leveret.node.broker.auth;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.VhostReplicationState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions that each operation of a user requires. AMQP channels and the control API both use this class,
 * so a user has the same permissions over AMQP, HTTP and the UI. Thread-safe.
 *
 * <pre>
 * operation                            configure   write         read
 * declare or delete a queue            queue
 *   create it with a dead-letter
 *   exchange                           queue       that one      queue
 * declare or delete an exchange        exchange
 *   create it with an alternate
 *   exchange                           exchange    that one      exchange
 * bind or unbind                                   destination   source, binding key
 * publish                                          exchange,
 *                                                  routing key
 * consume, get, purge                                            queue
 * </pre>
 *
 * <p>Topic permissions restrict the keys of topic exchanges. Internal queues have additional restrictions: see
 * {@link QueueKind}. A passive vhost refuses publishing and consuming, even for the operator. Every method throws
 * {@link AccessRefusedException} when a permission is missing. For a login from an external backend it may also throw
 * {@link AuthorizationPendingException}, unless this checker was created by {@link #blocking}.
 */
public final class PermissionChecker {
    private static final String DEAD_LETTER_EXCHANGE = PolicyKey.DEAD_LETTER_EXCHANGE.argument();
    private static final String ALTERNATE_EXCHANGE = PolicyKey.ALTERNATE_EXCHANGE.key();

    private static final String IMPERSONATOR = "impersonator";
    private static final RoutingKeyChecker ALLOW_ANY_KEY = key -> {};

    /** Maximum number of concurrent vhost checks. */
    private static final int VHOST_BATCH_SIZE = 16;

    private static final int MAX_AWAITED_EXCHANGES = 64;

    private final Permissions permissions;
    private final @Nullable Consumer<CompletionStage<Void>> waiter;
    /** The user whose permissions are checked, or null for the operator, who is unrestricted. */
    private volatile @Nullable Subject subject;
    /** Exchanges that were missing locally and have already triggered a metadata refresh. */
    private final Set<ExchangeName> awaitedExchanges = ConcurrentHashMap.newKeySet();

    /** @param creator null for the operator, who is unrestricted */
    public PermissionChecker(Permissions permissions, @Nullable Creator creator) {
        this(permissions, creator == null ? null : Subject.ofCreator(permissions, creator), null);
    }

    private PermissionChecker(
            Permissions permissions, @Nullable Subject subject, @Nullable Consumer<CompletionStage<Void>> waiter) {
        this.permissions = permissions;
        this.subject = subject;
        this.waiter = waiter;
    }

    static PermissionChecker of(Permissions permissions, Subject subject) {
        return new PermissionChecker(permissions, subject, null);
    }

    /** Returns a checker for a thread that may block. {@code waiter} must block until the given stage completes. */
    public PermissionChecker blocking(Consumer<CompletionStage<Void>> waiter) {
        return new PermissionChecker(permissions, subject, waiter);
    }

    /** Switches to the permissions of a renewed token. */
    public void renew(PermissionChecker renewed) {
        subject = renewed.subject;
    }

    /** Checks the routing keys with which the user publishes to one exchange. */
    @FunctionalInterface
    public interface RoutingKeyChecker {
        /** Throws {@link AccessRefusedException} if the user may not publish with this key. */
        void check(String routingKey);
    }

    /** Checks access to the vhost, as for a new connection. */
    public void checkVhostAccess(VhostName vhost) {
        Subject principal = subject;
        if (principal != null) {
            check(principal, AccessCheck.vhost(vhost, principal.login().peerHost()));
        }
    }

    /** Returns the given vhosts that the user may access. Requires a checker from {@link #blocking}. */
    public List<VhostName> accessibleVhosts(Collection<VhostName> vhosts) {
        Subject principal = subject;
        if (principal == null) {
            return List.copyOf(vhosts);
        }
        List<AccessCheck> checks = vhosts.stream()
                .map(vhost -> AccessCheck.vhost(vhost, principal.login().peerHost()))
                .toList();
        List<VhostName> accessible = new ArrayList<>();
        for (int i = 0; i < checks.size(); i++) {
            if (i % VHOST_BATCH_SIZE == 0) {
                checks.subList(i, Math.min(i + VHOST_BATCH_SIZE, checks.size())).forEach(principal::prefetch);
            }
            if (allows(checks.get(i))) {
                accessible.add(checks.get(i).vhost());
            }
        }
        return accessible;
    }

    /** Returns the user's tags. The operator has none. */
    public List<String> tags() {
        Subject principal = subject;
        if (principal == null) {
            return List.of();
        }
        Login login = principal.login();
        UserDefinition internalUser = login.hasInternalPermissions() ? image().user(login.user()) : null;
        if (internalUser == null) {
            return login.hasInternalPermissions() ? List.of() : login.account().tags();
        }
        return login.isInternal()
                ? internalUser.tags()
                : Stream.concat(login.account().tags().stream(), internalUser.tags().stream())
                        .distinct()
                        .toList();
    }

    /** Requires the administrator tag. {@code resource} names the protected object in the error message. */
    public void checkAdministrator(String resource) {
        Subject principal = subject;
        if (principal != null
                && (principal.isExpired().getAsBoolean() || !tags().contains(UserDefinition.ADMINISTRATOR))) {
            throw refusal(principal, resource + ", which is for administrators,", null);
        }
    }

    /** Returns the only {@code user_id} that the user may set on messages, or null if any is allowed. */
    public @Nullable String requiredUserId() {
        Subject principal = subject;
        return principal == null || tags().contains(IMPERSONATOR)
                ? null
                : principal.login().user().value();
    }

    /** Checks that the user may have the broker publish messages with this {@code user_id}. */
    public void checkUserId(String userId) {
        String requiredId = requiredUserId();
        if (requiredId != null && !requiredId.equals(userId)) {
            checkAdministrator("the user_id '" + userId + "'");
        }
    }

    /**
     * Checks a queue declaration.
     *
     * @return the exception to throw if the queue has to be created with these arguments, or null. If the queue already
     *     exists, the declaration changes nothing and is allowed regardless.
     */
    public @Nullable AccessRefusedException checkDeclareQueue(
            QueueName queue, Map<String, ? extends @Nullable Object> args) {
        QueueName declared = new QueueName(queue.vhost(), withoutLineBreaks(queue.value()));
        check(Permission.CONFIGURE, declared);
        return args.get(DEAD_LETTER_EXCHANGE) instanceof String target
                ? checkLinkedExchange(queue.vhost(), target, () -> check(Permission.READ, declared))
                : null;
    }

    /** Checks an exchange declaration. The result is as for {@link #checkDeclareQueue}. */
    public @Nullable AccessRefusedException checkDeclareExchange(
            ExchangeName exchange, Map<String, ? extends @Nullable Object> args) {
        ExchangeName declared = new ExchangeName(exchange.vhost(), withoutLineBreaks(exchange.value()));
        check(Permission.CONFIGURE, declared);
        return args.get(ALTERNATE_EXCHANGE) instanceof String target
                ? checkLinkedExchange(exchange.vhost(), target, () -> check(Permission.READ, declared))
                : null;
    }

    private @Nullable AccessRefusedException checkLinkedExchange(VhostName vhost, String target, Runnable sourceCheck) {
        try {
            sourceCheck.run();
            if (ShortString.fits(target)) { // a longer name fails validation anyway
                check(Permission.WRITE, new ExchangeName(vhost, target));
            }
            return null;
        } catch (AccessRefusedException refusal) {
            return refusal;
        }
    }

    public void checkDeleteQueue(QueueName queue) {
        check(Permission.CONFIGURE, queue);
    }

    /** Checks that the user may pause and resume the queue's deliveries. */
    public void checkPauseQueue(QueueName queue) {
        check(Permission.CONFIGURE, queue);
    }

    /** Checks that the user may silence the queue's diagnoses, and end its silences. A delay queue counts as its exchange. */
    public void checkSilence(QueueName queue) {
        if (QueueKind.of(queue) == QueueKind.DELAY) {
            checkSilence(DelayQueue.exchangeOf(queue));
        } else {
            check(Permission.CONFIGURE, queue);
        }
    }

    public void checkSilence(ExchangeName exchange) {
        check(Permission.CONFIGURE, exchange);
    }

    public void checkDeleteExchange(ExchangeName exchange) {
        check(Permission.CONFIGURE, exchange);
    }

    /** Checks that the user may consume from, get from or purge the queue. */
    public void checkReadQueue(QueueName queue) {
        checkBrowseQueue(queue);
        if (QueueKind.of(queue) == QueueKind.MQTT_SESSIONS) {
            // Refused to operators too, because a client id without its record could get a second owner.
            throw new AccessRefusedException(
                    "internal queue " + queue,
                    new UserName(Definitions.INTERNAL_AUTHOR),
                    "its records leave when their MQTT connections are closed",
                    null);
        }
        refuseIfPassive(queue.vhost());
    }

    /** Checks that the user may view the queue's messages without removing them. */
    public void checkBrowseQueue(QueueName queue) {
        check(Permission.READ, queue);
    }

    /**
     * Like {@link #checkBrowseQueue}, but also opens a delay queue to the readers of its exchange, who could receive
     * all its messages by binding a queue.
     */
    public void checkBrowseMessages(QueueName queue) {
        if (QueueKind.of(queue) == QueueKind.DELAY) {
            checkReadExchange(DelayQueue.exchangeOf(queue));
        } else {
            checkBrowseQueue(queue);
        }
    }

    private void refuseIfPassive(VhostName vhost) {
        if (image().role(vhost) == VhostReplicationState.Role.PASSIVE) {
            throw new AccessRefusedException(vhost);
        }
    }

    /** Checks read access to an exchange whose bindings are checked separately. */
    public void checkReadExchange(ExchangeName source) {
        check(Permission.READ, source);
    }

    /** Checks read access to an exchange, as for a binding with this key. */
    public void checkReadExchange(ExchangeName source, String bindingKey) {
        check(Permission.READ, source);
        checkTopic(Permission.READ, source, bindingKey);
    }

    /** Checks that the user may bind or unbind a queue. */
    public void checkBind(QueueName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        checkReadExchange(source, bindingKey);
    }

    /** Checks that the user may bind or unbind an exchange. */
    public void checkBind(ExchangeName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        checkReadExchange(source, bindingKey);
    }

    /** Checks that the user may publish to the exchange, and returns a checker for each message's routing key. */
    public RoutingKeyChecker checkPublish(ExchangeName exchange) {
        check(Permission.WRITE, exchange);
        refuseIfPassive(exchange.vhost());
        return needsTopicCheck(exchange) ? key -> checkTopic(Permission.WRITE, exchange, key) : ALLOW_ANY_KEY;
    }

    private void checkTopic(Permission permission, ExchangeName exchange, String key) {
        Subject principal = subject;
        if (principal == null || !needsTopicCheck(exchange)) {
            return;
        }
        AccessCheck check = AccessCheck.topic(exchange.vhost(), exchange.value(), permission, key);
        if (principal.cache() != null
                && image().exchange(exchange) == null
                && awaitedExchanges.size() < MAX_AWAITED_EXCHANGES
                && awaitedExchanges.add(exchange)) {
            // Refresh the metadata: the exchange may be new, and needs no key check unless it is a topic exchange.
            await(new AuthorizationPendingException(
                    permissions.definitions().fetchLatest().<Void>handle((image, error) -> null)));
            checkTopic(permission, exchange, key);
        } else {
            check(principal, check);
        }
    }

    /** Returns whether routing keys must be checked. An unknown exchange may turn out to be a topic exchange. */
    private boolean needsTopicCheck(ExchangeName exchange) {
        Subject principal = subject;
        if (principal == null || exchange.value().isEmpty()) {
            return false;
        }
        DefinitionsImage image = image();
        Login login = principal.login();
        if (login.hasInternalPermissions()
                && image.topicPermission(login.user(), exchange.vhost(), exchange.value()) == null) {
            return false;
        }
        ExchangeDefinition definition = image.exchange(exchange);
        return definition == null || definition.type().equals("topic");
    }

    private void check(Permission permission, QueueName queue) {
        Subject principal = subject;
        if (principal == null) {
            return;
        }
        // Restrict internal queues, except for WRITE (bind and unbind), so that old bindings can be removed.
        if (permission != Permission.WRITE) {
            QueueKind kind = QueueKind.of(queue);
            if (kind == QueueKind.DELAY || kind.isCompacted()) {
                throw refusal(principal, "internal queue " + queue, null);
            } else if (kind == QueueKind.STANDBY) {
                checkAdministrator("internal queue " + queue);
            }
        }
        check(principal, AccessCheck.resource(AccessCheck.Kind.QUEUE, queue.vhost(), queue.value(), permission));
    }

    private void check(Permission permission, ExchangeName exchange) {
        Subject principal = subject;
        if (principal != null) {
            check(
                    principal,
                    AccessCheck.resource(AccessCheck.Kind.EXCHANGE, exchange.vhost(), exchange.value(), permission));
        }
    }

    private void check(Subject principal, AccessCheck check) {
        if (!allows(check)) {
            boolean isExchangeMissing = check.kind() == AccessCheck.Kind.TOPIC
                    && !principal.login().isInternal()
                    && image().exchange(new ExchangeName(check.vhost(), check.name())) == null;
            throw refusal(
                    principal,
                    check.describe(),
                    isExchangeMissing
                            ? "the exchange does not exist"
                            : principal.authorizer().refusalHint(check));
        }
    }

    /**
     * Returns the backend's decision alone, without the rules for internal queues and passive vhosts.
     *
     * @throws AccessRefusedException if the backend is unavailable
     */
    public boolean allows(AccessCheck check) {
        while (true) {
            Subject principal = subject;
            if (principal == null || principal.isExpired().getAsBoolean()) {
                return principal == null;
            }
            try {
                return principal.allows(check);
            } catch (AuthorizationPendingException pending) {
                await(pending);
            } catch (BackendUnavailableException outage) {
                throw new AccessRefusedException(
                        check.describe(), principal.login().user(), outage.getMessage(), outage);
            }
        }
    }

    /** Returns whether {@link #scopesIn} covers all of the user's permissions, as it does for a token. */
    public boolean hasOnlyScopes() {
        Subject principal = subject;
        return principal != null && BackendType.of(principal.login().link().authz()).usesTokens;
    }

    /** See {@link Authorizer#scopesIn}. */
    public List<Scope> scopesIn(VhostName vhost) {
        Subject principal = subject;
        return principal == null ? List.of() : principal.authorizer().scopesIn(vhost);
    }

    private void await(AuthorizationPendingException pending) {
        if (waiter == null) {
            throw pending;
        }
        waiter.accept(pending.completion());
    }

    private static AccessRefusedException refusal(Subject principal, String resource, @Nullable String reason) {
        return new AccessRefusedException(
                resource,
                principal.login().user(),
                principal.isExpired().getAsBoolean() ? "the token has expired" : reason,
                null);
    }

    private DefinitionsImage image() {
        return permissions.definitions().image();
    }

    /** Strips line breaks as the broker does on declaration, so that the check applies to the object's actual name. */
    private static String withoutLineBreaks(String name) {
        return name.replace("\n", "").replace("\r", "");
    }
}
