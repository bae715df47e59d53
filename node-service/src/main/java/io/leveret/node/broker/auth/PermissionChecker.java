package io.leveret.node.broker.auth;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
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
 * The permissions that each operation of a user takes. AMQP channels and the control API both ask here, so a user may do
 * the same over AMQP, HTTP and the pages. Any thread.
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
 * <p>Topic permissions restrict the keys of topic exchanges. Permissions are not enough for an internal queue: see
 * {@link QueueKind}. A passive vhost refuses publishing and reading, even to the operator. Every method throws {@link AccessRefusedException} when a permission is missing. For a login of an external backend it may throw {@link AuthorizationPendingException}, unless these rights are {@link #blocking}.
 */
public final class PermissionChecker {
    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
    private static final String ALTERNATE_EXCHANGE = "alternate-exchange";

    private static final String IMPERSONATOR = "impersonator";
    private static final RoutingKeyChecker ALLOW_ANY_KEY = key -> {};

    /** So many questions about vhosts are open at a time. */
    private static final int VHOST_BATCH_SIZE = 16;

    private static final int MAX_AWAITED_EXCHANGES = 64;

    private final Permissions permissions;
    private final @Nullable Consumer<CompletionStage<Void>> waiter;
    /** Null for the operator, who may do everything. */
    private volatile @Nullable Subject subject;
    /** The unknown exchanges for which this node has caught up with the cluster. */
    private final Set<ExchangeName> awaitedExchanges = ConcurrentHashMap.newKeySet();

    /** @param creator null for the operator, who may do everything */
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

    /** The same rights for a thread that may block. @param waiter returns when the stage has completed */
    public PermissionChecker blocking(Consumer<CompletionStage<Void>> waiter) {
        return new PermissionChecker(permissions, subject, waiter);
    }

    /** Goes on with the rights of a new token. */
    public void renew(PermissionChecker renewed) {
        subject = renewed.subject;
    }

    /** The routing keys with which the user may publish to one exchange. */
    @FunctionalInterface
    public interface RoutingKeyChecker {
        /** Throws {@link AccessRefusedException} when the user may not publish with this key. */
        void check(String routingKey);
    }

    /** For anything in a vhost, as a connection to it would be checked. */
    public void checkVhostAccess(VhostName vhost) {
        Subject principal = subject;
        if (principal != null) {
            check(principal, AccessCheck.vhost(vhost, principal.login().peerHost()));
        }
    }

    /** Those of the vhosts that the user may enter. The rights must be {@link #blocking}. */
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

    /** None for the operator. */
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

    /** For what takes the tag administrator. @param resource follows "access to" in the refusal */
    public void checkAdministrator(String resource) {
        Subject principal = subject;
        if (principal != null
                && (principal.isExpired().getAsBoolean() || !tags().contains(UserDefinition.ADMINISTRATOR))) {
            throw refusal(principal, resource + ", which is for administrators,", null);
        }
    }

    /** The only {@code user_id} that the user's own messages may have; null if they may have any. */
    public @Nullable String requiredUserId() {
        Subject principal = subject;
        return principal == null || tags().contains(IMPERSONATOR)
                ? null
                : principal.login().user().value();
    }

    /** For making the broker publish messages that have this {@code user_id}. */
    public void checkUserId(String userId) {
        String requiredId = requiredUserId();
        if (requiredId != null && !requiredId.equals(userId)) {
            checkAdministrator("the user_id '" + userId + "'");
        }
    }

    /**
     * Checks a declaration of a queue.
     *
     * @return why the user may not create the queue with these arguments, or null. If the queue exists already, the
     *     declaration changes nothing and is allowed all the same.
     */
    public @Nullable AccessRefusedException checkDeclareQueue(
            QueueName queue, Map<String, ? extends @Nullable Object> arguments) {
        QueueName declared = new QueueName(queue.vhost(), withoutLineBreaks(queue.value()));
        check(Permission.CONFIGURE, declared);
        return arguments.get(DEAD_LETTER_EXCHANGE) instanceof String linkedExchange
                ? checkLinkedExchange(queue.vhost(), linkedExchange, () -> check(Permission.READ, declared))
                : null;
    }

    /** Checks a declaration of an exchange. @return as for {@link #checkDeclareQueue} */
    public @Nullable AccessRefusedException checkDeclareExchange(
            ExchangeName exchange, Map<String, ? extends @Nullable Object> arguments) {
        ExchangeName declared = new ExchangeName(exchange.vhost(), withoutLineBreaks(exchange.value()));
        check(Permission.CONFIGURE, declared);
        return arguments.get(ALTERNATE_EXCHANGE) instanceof String linkedExchange
                ? checkLinkedExchange(exchange.vhost(), linkedExchange, () -> check(Permission.READ, declared))
                : null;
    }

    private @Nullable AccessRefusedException checkLinkedExchange(VhostName vhost, String target, Runnable sourceCheck) {
        try {
            sourceCheck.run();
            if (ShortString.fits(target)) { // a declaration with any other name is refused for that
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

    public void checkDeleteExchange(ExchangeName exchange) {
        check(Permission.CONFIGURE, exchange);
    }

    /** For consuming, getting and purging. */
    public void checkReadQueue(QueueName queue) {
        checkBrowseQueue(queue);
        refuseIfPassive(queue.vhost());
    }

    /** For seeing messages without taking them. */
    public void checkBrowseQueue(QueueName queue) {
        check(Permission.READ, queue);
    }

    private void refuseIfPassive(VhostName vhost) {
        if (image().role(vhost) == VhostReplicationState.Role.PASSIVE) {
            throw new AccessRefusedException(vhost);
        }
    }

    /** For taking messages of an exchange, by bindings that are checked on their own. */
    public void checkReadExchange(ExchangeName source) {
        check(Permission.READ, source);
    }

    /** For taking the messages of an exchange, as a binding with this key would. */
    public void checkReadExchange(ExchangeName source, String bindingKey) {
        check(Permission.READ, source);
        checkTopic(Permission.READ, source, bindingKey);
    }

    /** For binding a queue, and for removing the binding. */
    public void checkBind(QueueName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        checkReadExchange(source, bindingKey);
    }

    /** For binding an exchange, and for removing the binding. */
    public void checkBind(ExchangeName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        checkReadExchange(source, bindingKey);
    }

    /** Checks that the user may publish to the exchange at all. The result then checks the key of each message. */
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
        AccessCheck accessCheck = AccessCheck.topic(exchange.vhost(), exchange.value(), permission, key);
        if (principal.decisionCache() != null
                && image().exchange(exchange) == null
                && awaitedExchanges.size() < MAX_AWAITED_EXCHANGES
                && awaitedExchanges.add(exchange)) {
            // Another node may have declared it just now, with a type that has no topics.
            await(new AuthorizationPendingException(
                    permissions.definitions().fetchLatest().<Void>handle((image, thrown) -> null)));
            checkTopic(permission, exchange, key);
        } else {
            check(principal, accessCheck);
        }
    }

    /** Whether keys are checked at this exchange. One that this node does not know yet may be a topic exchange. */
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
        // To write is to bind or unbind. The vhost refuses a new binding, and an old one must be removable.
        if (permission != Permission.WRITE) {
            QueueKind kind = QueueKind.of(queue);
            if (kind == QueueKind.DELAY) {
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

    private void check(Subject principal, AccessCheck accessCheck) {
        if (!allows(accessCheck)) {
            boolean isExchangeMissing = accessCheck.kind() == AccessCheck.Kind.TOPIC
                    && !principal.login().isInternal()
                    && image().exchange(new ExchangeName(accessCheck.vhost(), accessCheck.name())) == null;
            throw refusal(
                    principal,
                    accessCheck.describe(),
                    isExchangeMissing
                            ? "the exchange does not exist"
                            : principal.authorizer().refusalHint(accessCheck));
        }
    }

    /** The backend's answer, without the rules for internal queues and passive vhosts. It throws only for an outage. */
    public boolean allows(AccessCheck accessCheck) {
        while (true) {
            Subject principal = subject;
            if (principal == null || principal.isExpired().getAsBoolean()) {
                return principal == null;
            }
            try {
                return principal.allows(accessCheck);
            } catch (AuthorizationPendingException pending) {
                await(pending);
            } catch (BackendUnavailableException outage) {
                throw new AccessRefusedException(
                        accessCheck.describe(), principal.login().user(), outage.getMessage(), outage);
            }
        }
    }

    /** Whether {@link #scopesIn} gives all rights, as for a token. */
    public boolean hasOnlyScopes() {
        Subject principal = subject;
        return principal != null && principal.login().link().authz().equals(AuthBackend.OAUTH2);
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

    /** As the broker names what it declares: the permission must be for the name that the object gets. */
    private static String withoutLineBreaks(String name) {
        return name.replace("\n", "").replace("\r", "");
    }
}
