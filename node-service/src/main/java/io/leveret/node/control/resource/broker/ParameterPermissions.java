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
 * Who may change a parameter, and whose rights it runs with. The admin has checked the tag policymaker and the vhost of
 * the parameter. Pure.
 */
final class ParameterPermissions {
    /** The route for the name is for administrators, and tools tell clusters apart by the id. */
    private static final Set<String> GLOBALS_OF_ADMINISTRATORS =
            Set.of(DefinitionsImage.CLUSTER_NAME, BootstrapDefinitions.CLUSTER_ID);

    private final BridgePermissions rights;
    private final PermissionChecker user;

    /** @param user who asks */
    ParameterPermissions(Permissions permissions, PermissionChecker user) {
        this.rights = new BridgePermissions(permissions);
        this.user = user;
    }

    void checkGlobal(String name) {
        if (GLOBALS_OF_ADMINISTRATORS.contains(name)) {
            user.administer("global parameter '" + name + "'");
        }
    }

    /** For setting, replacing and deleting this parameter. */
    void checkChange(@Nullable ParameterDefinition parameter) {
        if (parameter != null && ParameterDefinition.isForAdministrators(parameter.component(), parameter.value())) {
            user.administer(parameter.component() + " '" + parameter.name() + "'");
        }
    }

    /**
     * The parameter to store. To pause or resume a shovel, or to send the same value again, does not lend it the rights
     * of who does that. Only the operator takes a parameter over by setting its value again, and an external author renews its grant so.
     *
     * @param asked is valid, and has the user as its creator
     */
    ParameterDefinition saved(ParameterDefinition asked, @Nullable ParameterDefinition current) {
        checkChange(current);
        checkChange(asked);
        if (current != null
                && withoutPause(asked).equals(withoutPause(current))
                && !(mayTakeOver(asked.creator(), current) && asked.value().equals(current.value()))) {
            return asked.by(current.creator());
        }
        String refusal = refusal(asked);
        if (refusal != null) {
            throw ControlApiException.badRequest("Validation failed\n\n" + refusal + "\n");
        }
        return asked;
    }

    private static boolean mayTakeOver(@Nullable Creator who, ParameterDefinition current) {
        Creator before = current.creator();
        return who == null
                || (before != null && who.isSameUser(before) && (who.grant() != null || before.grant() != null));
    }

    private static Object withoutPause(ParameterDefinition parameter) {
        if (!(parameter.value() instanceof Map<?, ?> value)) {
            return parameter.value();
        }
        Map<?, ?> rest = new HashMap<>(value);
        rest.remove(ShovelReader.PAUSED);
        return rest;
    }

    /** Policies choose the exchanges and queues of an upstream, so each link checks its own when it runs. */
    private @Nullable String refusal(ParameterDefinition parameter) {
        if (parameter.component().equals(ShovelReader.COMPONENT)) {
            return rights.refusal(Objects.requireNonNull(ShovelReader.read(parameter)));
        }
        try {
            if (parameter.component().equals(UpstreamReader.UPSTREAM)) {
                UpstreamReader.localVhosts(parameter).forEach(user::enter);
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
