package io.leveret.node.cluster.metadata;

import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The initial definitions of a new cluster: name, id, vhosts, and a user with access to each vhost. */
public final class BootstrapDefinitions {
    /** The global parameter that tools use to distinguish clusters, as with RabbitMQ. */
    public static final String CLUSTER_ID = "internal_cluster_id";

    private static final String CLUSTER_ID_PREFIX = "rabbitmq-cluster-id-";

    private BootstrapDefinitions() {}

    /**
     * Returns the command that creates the initial definitions. Every node proposes it at startup, but only the first
     * takes effect. {@code clusterId} is random; {@code user} is null if users come from a definitions file.
     */
    public static ClusterCommand.Form formCommand(
            String clusterName, byte[] clusterId, List<VhostName> vhosts, @Nullable BootstrapUser user) {
        String id = Base64.getUrlEncoder().withoutPadding().encodeToString(clusterId);
        List<DefinitionChange> changes = new ArrayList<>();
        vhosts.forEach(vhost -> changes.add(
                new DefinitionChange.PutVhost(new VhostDefinition(vhost, "Default virtual host", List.of()))));
        if (user != null) {
            changes.add(new DefinitionChange.PutUser(user.user()));
            vhosts.forEach(vhost -> changes.add(new DefinitionChange.PutPermission(
                    new PermissionDefinition(user.user().name(), vhost, user.configure(), user.write(), user.read()))));
        }
        changes.add(new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, clusterName));
        changes.add(new DefinitionChange.PutGlobalParameter(CLUSTER_ID, CLUSTER_ID_PREFIX + id));
        return new ClusterCommand.Form(changes);
    }
}
