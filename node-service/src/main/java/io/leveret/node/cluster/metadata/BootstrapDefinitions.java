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

/** The definitions of a new cluster: its names, its vhosts, and a user with permissions in each of them. */
public final class BootstrapDefinitions {
    /** Tools that know several clusters tell them apart by this global parameter, as with RabbitMQ. */
    public static final String CLUSTER_ID = "internal_cluster_id";

    private static final String CLUSTER_ID_PREFIX = "rabbitmq-cluster-id-";

    private BootstrapDefinitions() {}

    /**
     * The command that every node proposes at its start. Only the first one takes effect.
     *
     * @param clusterId random bytes that no other cluster has
     * @param user null when a definitions file has the users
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
