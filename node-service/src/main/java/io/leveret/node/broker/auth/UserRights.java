package io.leveret.node.broker.auth;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.UserDefinition;
import java.util.Map;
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
 * {@link QueueKind}. A passive vhost refuses publishing and reading, even to the operator. Every method throws {@link AccessRefusedException} when a permission is missing.
 */
public final class UserRights {
    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
    private static final String ALTERNATE_EXCHANGE = "alternate-exchange";

    private static final String IMPERSONATOR = "impersonator";
    private static final RoutingKeys ANY_KEY = key -> {};

    private final Permissions permissions;
    private final @Nullable UserName user;

    /** @param user null for the operator, who may do everything */
    public UserRights(Permissions permissions, @Nullable UserName user) {
        this.permissions = permissions;
        this.user = user;
    }

    /** The routing keys with which the user may publish to one exchange. */
    @FunctionalInterface
    public interface RoutingKeys {
        /** Throws {@link AccessRefusedException} when the user may not publish with this key. */
        void check(String routingKey);
    }

    /** For anything in a vhost, as a connection to it would be checked. */
    public void enter(VhostName vhost) {
        if (user != null && !permissions.mayEnter(user, vhost)) {
            throw new AccessRefusedException("vhost '" + vhost + "'", user);
        }
    }

    /** For what takes the tag administrator. @param what follows "access to" in the refusal */
    public void administer(String what) {
        if (user != null && !permissions.hasTag(user, UserDefinition.ADMINISTRATOR)) {
            throw new AccessRefusedException(what + ", which is for administrators,", user);
        }
    }

    /** The only {@code user_id} that the user's own messages may have; null if they may have any. */
    public @Nullable String onlyUserId() {
        return user == null || permissions.hasTag(user, IMPERSONATOR) ? null : user.value();
    }

    /** For making the broker publish messages that have this {@code user_id}. */
    public void publishAs(String userId) {
        if (user != null && !user.value().equals(userId) && !permissions.hasTag(user, IMPERSONATOR)) {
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
        if (permissions.isPassive(vhost)) {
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
    public RoutingKeys publish(ExchangeName exchange) {
        check(Permission.WRITE, exchange);
        refuseIfPassive(exchange.vhost());
        return hasTopics(exchange) ? key -> checkTopic(Permission.WRITE, exchange, key) : ANY_KEY;
    }

    private void checkTopic(Permission permission, ExchangeName exchange, String key) {
        if (user != null && hasTopics(exchange) && !permissions.allowsTopic(user, permission, exchange, key)) {
            throw new AccessRefusedException("topic '" + key + "' in exchange " + exchange, user);
        }
    }

    private boolean hasTopics(ExchangeName exchange) {
        return user != null && permissions.hasTopics(user, exchange);
    }

    private void check(Permission permission, QueueName queue) {
        // To write is to bind or unbind. The vhost refuses a new binding, and an old one must be removable.
        if (user != null && permission != Permission.WRITE) {
            QueueKind kind = QueueKind.of(queue);
            if (kind == QueueKind.DELAY) {
                throw new AccessRefusedException("internal queue " + queue, user);
            } else if (kind == QueueKind.STANDBY) {
                administer("internal queue " + queue);
            }
        }
        if (user != null && !permissions.allows(user, permission, queue)) {
            throw new AccessRefusedException("queue " + queue, user);
        }
    }

    private void check(Permission permission, ExchangeName exchange) {
        if (user != null && !permissions.allows(user, permission, exchange)) {
            String shown = exchange.value().isEmpty() ? Permissions.DEFAULT_EXCHANGE : exchange.value();
            throw new AccessRefusedException("exchange '" + shown + "' in vhost '" + exchange.vhost() + "'", user);
        }
    }

    /** As the broker names what it declares: the permission must be for the name that the object gets. */
    private static String withoutLineBreaks(String name) {
        return name.replace("\n", "").replace("\r", "");
    }
}
