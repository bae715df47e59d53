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
 * Checks the permissions that a bridge needs in this cluster. They are checked when it is saved, when it connects and
 * for each message, so a bridge stops when its creator loses a permission. Declarations are checked separately, by its
 * source and target. Thread-safe.
 */
public final class BridgePermissions {
    private final Permissions permissions;

    public BridgePermissions(Permissions permissions) {
        this.permissions = permissions;
    }

    /** Returns the permission checker for a user, or for the operator if {@code user} is null. */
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

    /** @throws AccessRefusedException unless the user may read the source at each of its local addresses */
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

    /** If neither queue nor exchange is set, each message has its own exchange, which the target checks on publish. */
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
