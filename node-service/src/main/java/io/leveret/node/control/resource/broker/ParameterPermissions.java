package io.leveret.node.control.resource.broker;

import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.federation.UpstreamReader;
import io.leveret.node.bridge.plan.BridgePermissions;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.control.http.ControlApiException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may change a runtime parameter, such as a shovel, and whose permissions it runs with. The admin server
 * has already checked the user's policymaker tag and access to the vhost. Deterministic.
 */
final class ParameterPermissions {
    /** Global parameters that only administrators may change: the cluster name, and the cluster id that tools use. */
    private static final Set<String> ADMIN_GLOBALS =
            Set.of(DefinitionsImage.CLUSTER_NAME, BootstrapDefinitions.CLUSTER_ID);

    private final BridgePermissions bridgePermissions;
    private final PermissionChecker caller;

    ParameterPermissions(Permissions permissions, PermissionChecker caller) {
        this.bridgePermissions = new BridgePermissions(permissions);
        this.caller = caller;
    }

    void checkGlobal(String name) {
        if (ADMIN_GLOBALS.contains(name)) {
            caller.checkAdministrator("global parameter '" + name + "'");
        }
    }

    /** Checks that the user may set, replace or delete this parameter. */
    void checkChange(@Nullable ParameterDefinition parameter) {
        if (parameter != null && ParameterDefinition.isForAdministrators(parameter.component(), parameter.value())) {
            caller.checkAdministrator(parameter.component() + " '" + parameter.name() + "'");
        }
    }

    /**
     * Authorises a change to a parameter and returns the version to store. {@code requested} must be valid, with the
     * caller as its creator. Pausing or resuming a shovel, or resubmitting the same value, keeps the original creator,
     * so that the parameter does not gain the caller's permissions. As exceptions, resubmitting from the CLI takes
     * ownership, and resubmitting by an external creator refreshes that user's stored permissions.
     */
    ParameterDefinition authorizeUpdate(ParameterDefinition requested, @Nullable ParameterDefinition current) {
        checkChange(current);
        checkChange(requested);
        if (current != null
                && withoutPause(requested).equals(withoutPause(current))
                && !(mayTakeOver(requested.creator(), current)
                        && requested.value().equals(current.value()))) {
            return requested.by(current.creator());
        }
        String error = permissionError(requested);
        if (error != null) {
            throw ControlApiException.badRequest("Validation failed\n\n" + error + "\n");
        }
        return requested;
    }

    private static boolean mayTakeOver(@Nullable Creator newCreator, ParameterDefinition current) {
        Creator currentCreator = current.creator();
        return newCreator == null
                || (currentCreator != null
                        && newCreator.isSameUser(currentCreator)
                        && (newCreator.grant() != null || currentCreator.grant() != null));
    }

    private static Object withoutPause(ParameterDefinition parameter) {
        if (!(parameter.value() instanceof Map<?, ?> value)) {
            return parameter.value();
        }
        Map<?, ?> copy = new HashMap<>(value);
        copy.remove(ShovelReader.PAUSED);
        return copy;
    }

    /**
     * Returns why the parameter's creator lacks permission for it, or null. For a federation upstream only vhost access
     * is checked, because policies select the exchanges and queues, which each link checks at run time.
     */
    private @Nullable String permissionError(ParameterDefinition parameter) {
        if (parameter.component().equals(ShovelReader.COMPONENT)) {
            return bridgePermissions.refusalReason(Objects.requireNonNull(ShovelReader.read(parameter)));
        }
        try {
            if (parameter.component().equals(UpstreamReader.UPSTREAM)) {
                UpstreamReader.localVhosts(parameter).forEach(caller::checkVhostAccess);
            }
            return null;
        } catch (AccessRefusedException e) {
            if (e.outage() != null) {
                throw e;
            }
            return e.getMessage();
        }
    }
}
