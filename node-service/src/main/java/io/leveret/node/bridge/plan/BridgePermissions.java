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
 * Checks the permissions that a bridge needs in this cluster. The check runs when the bridge is saved, when it connects
 * and for each message, so a bridge stops when its creator loses a permission. The bridge's source and target check
 * their own declarations. Thread-safe.
 */
public final class BridgePermissions {
    private final Permissions permissions;

    public BridgePermissions(Permissions permissions) {
        this.permissions = permissions;
    }

    /** Returns the permission checker for a user, or an unrestricted one if {@code user} is null. */
    public PermissionChecker checkerFor(@Nullable Creator user) {
        return new PermissionChecker(permissions, user);
    }

    /** Returns the reason why the bridge may not run at present, or null if it may. */
    public @Nullable String refusalReason(BridgePlan plan) {
        try {
            plan.checkCreatorPermissions(this);
            checkSource(plan.sourceUser(), plan.source());
            checkTarget(checkerFor(plan.targetUser()), plan.target());
            return null;
        } catch (AccessRefusedException e) {
            return e.getMessage();
        }
    }

    /** @throws AccessRefusedException if the source is in this cluster, and the user may not read from it */
    public void checkSource(@Nullable Creator user, SourceSettings source) {
        PermissionChecker checker = checkerFor(user);
        SourceSpec spec = source.spec();
        for (BrokerAddress address : source.addresses()) {
            if (user != null && address.isLocal()) {
                VhostName vhost = address.localVhost();
                checker.checkVhostAccess(vhost);
                if (spec instanceof SourceSpec.Queue queue) {
                    checker.checkReadQueue(new QueueName(vhost, queue.name()));
                } else if (spec instanceof SourceSpec.ExistingQueue queue) {
                    checker.checkReadQueue(new QueueName(vhost, queue.name()));
                } else if (spec instanceof SourceSpec.Exchange exchange) {
                    checker.checkReadExchange(new ExchangeName(vhost, exchange.name()), exchange.bindingKey());
                } else if (spec instanceof SourceSpec.FederatedExchange federated) {
                    checker.checkReadExchange(new ExchangeName(vhost, federated.exchange()));
                }
            }
        }
    }

    /** Checks write access to a local target. If the exchange varies by message, it is checked on each publish. */
    private static void checkTarget(PermissionChecker checker, TargetSettings target) {
        String exchange = target.queue() == null ? target.exchange() : "";
        for (BrokerAddress address : target.addresses()) {
            if (address.isLocal()) {
                checker.checkVhostAccess(address.localVhost());
                if (exchange != null) {
                    checker.checkPublish(new ExchangeName(address.localVhost(), exchange));
                }
            }
        }
    }
}
