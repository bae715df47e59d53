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
 * {@link QueueKind}. A passive vhost refuses publishing and reading, even to the operator. Every method throws {@link AccessRefusedException} when a permission is missing. For a login of an external backend it may throw {@link AuthorizationPendingException}, unless these rights are {@link #waiting}.
 */
public final class PermissionChecker {
    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
    private static final String ALTERNATE_EXCHANGE = "alternate-exchange";

    private static final String IMPERSONATOR = "impersonator";
    private static final RoutingKeyChecker ANY_KEY = key -> {};

    /** So many questions about vhosts are open at a time. */
    private static final int VHOSTS_AT_ONCE = 16;

    private static final int AWAITED_MAX = 64;

    private final Permissions permissions;
    private final @Nullable Consumer<CompletionStage<Void>> waiter;
    /** Null for the operator, who may do everything. */
    private volatile @Nullable Subject subject;
    /** The unknown exchanges for which this node has caught up with the cluster. */
    private final Set<ExchangeName> awaited = ConcurrentHashMap.newKeySet();

    /** @param creator null for the operator, who may do everything */
    public PermissionChecker(Permissions permissions, @Nullable Creator creator) {
        this(permissions, creator == null ? null : Subject.stored(permissions, creator), null);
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
    public PermissionChecker waiting(Consumer<CompletionStage<Void>> waiter) {
        return new PermissionChecker(permissions, subject, waiter);
    }

    /** Goes on with the rights of a new token. */
    public void renew(PermissionChecker next) {
        subject = next.subject;
    }

    /** The routing keys with which the user may publish to one exchange. */
    @FunctionalInterface
    public interface RoutingKeyChecker {
        /** Throws {@link AccessRefusedException} when the user may not publish with this key. */
        void check(String routingKey);
    }

    /** For anything in a vhost, as a connection to it would be checked. */
    public void enter(VhostName vhost) {
        Subject who = subject;
        if (who != null) {
            check(who, AccessCheck.vhost(vhost, who.login().peerHost()));
        }
    }

    /** Those of the vhosts that the user may enter. The rights must be {@link #waiting}. */
    public List<VhostName> enterable(Collection<VhostName> vhosts) {
        Subject who = subject;
        if (who == null) {
            return List.copyOf(vhosts);
        }
        List<AccessCheck> questions = vhosts.stream()
                .map(each -> AccessCheck.vhost(each, who.login().peerHost()))
                .toList();
        List<VhostName> own = new ArrayList<>();
        for (int i = 0; i < questions.size(); i++) {
            if (i % VHOSTS_AT_ONCE == 0) {
                questions
                        .subList(i, Math.min(i + VHOSTS_AT_ONCE, questions.size()))
                        .forEach(who::askAhead);
            }
            if (allows(questions.get(i))) {
                own.add(questions.get(i).vhost());
            }
        }
        return own;
    }

    /** None for the operator. */
    public List<String> tags() {
        Subject who = subject;
        if (who == null) {
            return List.of();
        }
        Login login = who.login();
        UserDefinition internal = login.hasInternalRights() ? image().user(login.user()) : null;
        if (internal == null) {
            return login.hasInternalRights() ? List.of() : login.account().tags();
        }
        return login.isInternal()
                ? internal.tags()
                : Stream.concat(login.account().tags().stream(), internal.tags().stream())
                        .distinct()
                        .toList();
    }

    /** For what takes the tag administrator. @param what follows "access to" in the refusal */
    public void administer(String what) {
        Subject who = subject;
        if (who != null && (who.isExpired().getAsBoolean() || !tags().contains(UserDefinition.ADMINISTRATOR))) {
            throw refusal(who, what + ", which is for administrators,", null);
        }
    }

    /** The only {@code user_id} that the user's own messages may have; null if they may have any. */
    public @Nullable String onlyUserId() {
        Subject who = subject;
        return who == null || tags().contains(IMPERSONATOR)
                ? null
                : who.login().user().value();
    }

    /** For making the broker publish messages that have this {@code user_id}. */
    public void publishAs(String userId) {
        String only = onlyUserId();
        if (only != null && !only.equals(userId)) {
            administer("the user_id '" + userId + "'");
        }
    }

    /**
     * Checks a declaration of a queue.
     *
     * @return why the user may not create the queue with these arguments, or null. If the queue exists already, the
     *     declaration changes nothing and is allowed all the same.
     */
    public @Nullable AccessRefusedException declareQueue(
            QueueName queue, Map<String, ? extends @Nullable Object> arguments) {
        QueueName declared = new QueueName(queue.vhost(), withoutLineBreaks(queue.value()));
        check(Permission.CONFIGURE, declared);
        return arguments.get(DEAD_LETTER_EXCHANGE) instanceof String other
                ? missing(queue.vhost(), other, () -> check(Permission.READ, declared))
                : null;
    }

    /** Checks a declaration of an exchange. @return as for {@link #declareQueue} */
    public @Nullable AccessRefusedException declareExchange(
            ExchangeName exchange, Map<String, ? extends @Nullable Object> arguments) {
        ExchangeName declared = new ExchangeName(exchange.vhost(), withoutLineBreaks(exchange.value()));
        check(Permission.CONFIGURE, declared);
        return arguments.get(ALTERNATE_EXCHANGE) instanceof String other
                ? missing(exchange.vhost(), other, () -> check(Permission.READ, declared))
                : null;
    }

    private @Nullable AccessRefusedException missing(VhostName vhost, String target, Runnable onSource) {
        try {
            onSource.run();
            if (ShortString.fits(target)) { // a declaration with any other name is refused for that
                check(Permission.WRITE, new ExchangeName(vhost, target));
            }
            return null;
        } catch (AccessRefusedException refusal) {
            return refusal;
        }
    }

    public void deleteQueue(QueueName queue) {
        check(Permission.CONFIGURE, queue);
    }

    public void deleteExchange(ExchangeName exchange) {
        check(Permission.CONFIGURE, exchange);
    }

    /** For consuming, getting and purging. */
    public void readQueue(QueueName queue) {
        lookIntoQueue(queue);
        refuseIfPassive(queue.vhost());
    }

    /** For seeing messages without taking them. */
    public void lookIntoQueue(QueueName queue) {
        check(Permission.READ, queue);
    }

    private void refuseIfPassive(VhostName vhost) {
        if (image().role(vhost) == VhostReplicationState.Role.PASSIVE) {
            throw new AccessRefusedException(vhost);
        }
    }

    /** For taking messages of an exchange, by bindings that are checked on their own. */
    public void readExchange(ExchangeName source) {
        check(Permission.READ, source);
    }

    /** For taking the messages of an exchange, as a binding with this key would. */
    public void readExchange(ExchangeName source, String bindingKey) {
        check(Permission.READ, source);
        checkTopic(Permission.READ, source, bindingKey);
    }

    /** For binding a queue, and for removing the binding. */
    public void bind(QueueName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        readExchange(source, bindingKey);
    }

    /** For binding an exchange, and for removing the binding. */
    public void bind(ExchangeName destination, ExchangeName source, String bindingKey) {
        check(Permission.WRITE, destination);
        readExchange(source, bindingKey);
    }

    /** Checks that the user may publish to the exchange at all. The result then checks the key of each message. */
    public RoutingKeyChecker publish(ExchangeName exchange) {
        check(Permission.WRITE, exchange);
        refuseIfPassive(exchange.vhost());
        return hasTopics(exchange) ? key -> checkTopic(Permission.WRITE, exchange, key) : ANY_KEY;
    }

    private void checkTopic(Permission permission, ExchangeName exchange, String key) {
        Subject who = subject;
        if (who == null || !hasTopics(exchange)) {
            return;
        }
        AccessCheck question = AccessCheck.topic(exchange.vhost(), exchange.value(), permission, key);
        if (who.asked() != null
                && image().exchange(exchange) == null
                && awaited.size() < AWAITED_MAX
                && awaited.add(exchange)) {
            // Another node may have declared it just now, with a type that has no topics.
            await(new AuthorizationPendingException(
                    permissions.definitions().upToDate().<Void>handle((image, thrown) -> null)));
            checkTopic(permission, exchange, key);
        } else {
            check(who, question);
        }
    }

    /** Whether keys are checked at this exchange. One that this node does not know yet may be a topic exchange. */
    private boolean hasTopics(ExchangeName exchange) {
        Subject who = subject;
        if (who == null || exchange.value().isEmpty()) {
            return false;
        }
        DefinitionsImage image = image();
        Login login = who.login();
        if (login.hasInternalRights()
                && image.topicPermission(login.user(), exchange.vhost(), exchange.value()) == null) {
            return false;
        }
        ExchangeDefinition known = image.exchange(exchange);
        return known == null || known.type().equals("topic");
    }

    private void check(Permission permission, QueueName queue) {
        Subject who = subject;
        if (who == null) {
            return;
        }
        // To write is to bind or unbind. The vhost refuses a new binding, and an old one must be removable.
        if (permission != Permission.WRITE) {
            QueueKind kind = QueueKind.of(queue);
            if (kind == QueueKind.DELAY) {
                throw refusal(who, "internal queue " + queue, null);
            } else if (kind == QueueKind.STANDBY) {
                administer("internal queue " + queue);
            }
        }
        check(who, AccessCheck.resource(AccessCheck.Kind.QUEUE, queue.vhost(), queue.value(), permission));
    }

    private void check(Permission permission, ExchangeName exchange) {
        Subject who = subject;
        if (who != null) {
            check(who, AccessCheck.resource(AccessCheck.Kind.EXCHANGE, exchange.vhost(), exchange.value(), permission));
        }
    }

    private void check(Subject who, AccessCheck question) {
        if (!allows(question)) {
            boolean isMissing = question.kind() == AccessCheck.Kind.TOPIC
                    && !who.login().isInternal()
                    && image().exchange(new ExchangeName(question.vhost(), question.name())) == null;
            throw refusal(
                    who,
                    question.shown(),
                    isMissing ? "the exchange does not exist" : who.rights().missing(question));
        }
    }

    /** The backend's answer, without the rules for internal queues and passive vhosts. It throws only for an outage. */
    public boolean allows(AccessCheck question) {
        while (true) {
            Subject who = subject;
            if (who == null || who.isExpired().getAsBoolean()) {
                return who == null;
            }
            try {
                return who.allows(question);
            } catch (AuthorizationPendingException pending) {
                await(pending);
            } catch (BackendUnavailableException outage) {
                throw new AccessRefusedException(question.shown(), who.login().user(), outage.getMessage(), outage);
            }
        }
    }

    /** Whether {@link #scopesIn} gives all rights, as for a token. */
    public boolean hasOnlyScopes() {
        Subject who = subject;
        return who != null && who.login().link().authz().equals(AuthBackend.OAUTH2);
    }

    /** See {@link Authorizer#scopesIn}. */
    public List<Scope> scopesIn(VhostName vhost) {
        Subject who = subject;
        return who == null ? List.of() : who.rights().scopesIn(vhost);
    }

    private void await(AuthorizationPendingException pending) {
        if (waiter == null) {
            throw pending;
        }
        waiter.accept(pending.answered());
    }

    private static AccessRefusedException refusal(Subject who, String what, @Nullable String reason) {
        return new AccessRefusedException(
                what, who.login().user(), who.isExpired().getAsBoolean() ? "the token has expired" : reason, null);
    }

    private DefinitionsImage image() {
        return permissions.definitions().image();
    }

    /** As the broker names what it declares: the permission must be for the name that the object gets. */
    private static String withoutLineBreaks(String name) {
        return name.replace("\n", "").replace("\r", "");
    }
}
