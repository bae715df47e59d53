package io.leveret.node.bridge.plan;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one bridge does. A running bridge goes on while the next plan equals its own. */
public interface BridgePlan {
    /** The feature that a bridge serves. */
    enum Kind {
        SHOVEL,
        FEDERATION,
        MIGRATION;

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What operators know a bridge by.
     *
     * @param name of the shovel, or of the queue or exchange here
     * @param upstream empty unless it is a federation link
     */
    record Label(Kind kind, VhostName vhost, String name, String upstream) {}

    Label label();

    /** A name for logs. */
    String displayName();

    /** What another broker shows as the name of the connection. Sources of the same name share a connection. */
    String connectionName();

    SourceSettings source();

    TargetSettings target();

    AckMode ackMode();

    /** The first pause after a failure; 0: the bridge does not try again. */
    int reconnectSeconds();

    /** Whose permissions count at a source in this cluster; null for the operator, who may do everything. */
    @Nullable
    Creator sourceUser();

    /** Whose permissions count at a target in this cluster; null for the operator. */
    @Nullable
    Creator targetUser();

    /** Throws {@link io.leveret.node.broker.auth.AccessRefusedException} if a right is missing, besides those at the ends. */
    default void checkCreatorPermissions(BridgePermissions permissions) {}

    /** Changes messages on their way. @param endpoints the two ends that are in use */
    MessageTransformer transformer(BridgeEndpoints endpoints);

    /** What is declared at the source before the bridge reads it. */
    default Declarations sourceDeclarations() {
        return Declarations.NONE;
    }

    /** What is declared at the target before the bridge publishes. */
    default Declarations targetDeclarations() {
        return Declarations.NONE;
    }

    /** What the source shows as the name of the consumer; empty: any name. */
    default String consumerTag() {
        return "";
    }

    /** The bridge runs on the node that leads this queue; null: on any node. */
    default @Nullable QueueName colocatedQueue() {
        return null;
    }

    /** This cluster follows the definitions of the source's vhost, too; null: only the messages. */
    default @Nullable ApiAddress definitionsApi() {
        return null;
    }

    /** The plan comes from this node alone. The other nodes may not know it, so this one offers to run the bridge. */
    default boolean isNodeLocal() {
        return false;
    }

    /**
     * Whether a running bridge can go on with this plan instead of its own. Only what {@link #isDraining} says may differ.
     */
    default boolean isCompatibleWith(BridgePlan runningPlan) {
        return equals(runningPlan);
    }

    /** For a bridge that works on demand: whether it takes all messages now, although nobody waits for them. */
    default boolean isDraining() {
        return false;
    }

    /** For {@link SourceSpec.FederatedExchange}: how the queue at the source is to be bound. @param suffix names this set of bindings */
    default Set<UpstreamBinding> bindings(DefinitionsImage image, String suffix) {
        return Set.of();
    }
}
