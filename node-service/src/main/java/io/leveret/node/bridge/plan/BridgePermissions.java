package io.leveret.node.bridge.plan;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * The rights that a bridge takes in this cluster. They are checked when it is saved, when it connects, and for each message,
 * so a bridge never outlasts a right of its author. Its ends check what it declares on the way. Any thread.
 */
public final class BridgePermissions {
    private final Permissions permissions;

    public BridgePermissions(Permissions permissions) {
        this.permissions = permissions;
    }

    /** The rights of a user; for null those of the operator. */
    public PermissionChecker of(@Nullable Creator user) {
        return new PermissionChecker(permissions, user);
    }

    /** Why the bridge may not run now; null if it may. */
    public @Nullable String refusal(BridgePlan plan) {
        try {
            plan.checkAuthor(this);
            checkSource(plan.reader(), plan.from());
            checkTarget(of(plan.writer()), plan.to());
            return null;
        } catch (AccessRefusedException e) {
            return e.getMessage();
        }
    }

    /** @throws AccessRefusedException unless the user may read the source, wherever it is in this cluster */
    public void checkSource(@Nullable Creator user, SourceSettings from) {
        PermissionChecker rights = of(user);
        SourceSpec place = from.place();
        for (BrokerAddress each : from.addresses()) {
            if (user != null && each.isLocal()) {
                VhostName vhost = each.localVhost();
                rights.enter(vhost);
                if (place instanceof SourceSpec.Queue queue) {
                    rights.readQueue(new QueueName(vhost, queue.name()));
                } else if (place instanceof SourceSpec.ExistingQueue queue) {
                    rights.readQueue(new QueueName(vhost, queue.name()));
                } else if (place instanceof SourceSpec.Exchange exchange) {
                    rights.readExchange(new ExchangeName(vhost, exchange.name()), exchange.bindingKey());
                } else if (place instanceof SourceSpec.FederatedExchange copy) {
                    rights.readExchange(new ExchangeName(vhost, copy.exchange()));
                }
            }
        }
    }

    /** Without a queue or an exchange, each message names its own exchange, which the target checks. */
    private static void checkTarget(PermissionChecker rights, TargetSettings to) {
        String exchange = to.queue() == null ? to.exchange() : "";
        for (BrokerAddress each : to.addresses()) {
            if (each.isLocal()) {
                rights.enter(each.localVhost());
                if (exchange != null) {
                    rights.publish(new ExchangeName(each.localVhost(), exchange));
                }
            }
        }
    }
}
