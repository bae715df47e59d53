package io.leveret.node.bridge.plan;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The specification of one bridge. A running bridge is not restarted as long as its plan stays equal. */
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

    /** Identifies a bridge in listings. The name is that of a shovel, queue or exchange; the upstream may be empty. */
    record Label(Kind kind, VhostName vhost, String name, String upstream) {}

    Label label();

    /** Returns the bridge's name for log messages. */
    String displayName();

    /** Returns the connection name that the remote broker displays. Sources with the same name share a connection. */
    String connectionName();

    SourceSettings source();

    TargetSettings target();

    AckMode ackMode();

    /** Returns the initial reconnect delay, or 0 if the bridge does not reconnect. */
    int reconnectSeconds();

    /** Returns the user whose permissions apply at a local source, or null for the operator, who is unrestricted. */
    @Nullable
    Creator sourceUser();

    /** Returns the user whose permissions apply at a local target, or null for the operator. */
    @Nullable
    Creator targetUser();

    /** Checks any additional permissions that the bridge's creator needs. Throws {@code AccessRefusedException}. */
    default void checkCreatorPermissions(BridgePermissions permissions) {}

    /** Returns the transformer for messages that are transferred between the given endpoints. */
    MessageTransformer transformer(BridgeEndpoints endpoints);

    /** Returns the objects to declare at the source before consuming. */
    default Declarations sourceDeclarations() {
        return Declarations.NONE;
    }

    /** Returns the objects to declare at the target before publishing. */
    default Declarations targetDeclarations() {
        return Declarations.NONE;
    }

    /** Returns the consumer tag to use at the source, or an empty string for a generated one. */
    default String consumerTag() {
        return "";
    }

    /** Returns the queue on whose leader node the bridge must run, or null if it may run on any node. */
    default @Nullable QueueName colocatedQueue() {
        return null;
    }

    /** Returns the HTTP API from which to import the source vhost's definitions, or null to import none. */
    default @Nullable ApiAddress definitionsApi() {
        return null;
    }

    /** Returns whether the plan comes from this node's configuration, so that other nodes may be unable to run it. */
    default boolean isNodeLocal() {
        return false;
    }

    /** Returns whether a running bridge can adopt this plan without a restart. Only {@link #isDraining} may differ. */
    default boolean isCompatibleWith(BridgePlan running) {
        return equals(running);
    }

    /** Returns whether an on-demand bridge should transfer all messages now, even if no consumer is waiting. */
    default boolean isDraining() {
        return false;
    }

    /** Returns whether an on-demand bridge keeps its local target queue from expiring while it runs. */
    default boolean keepsTargetAlive() {
        return false;
    }

    /** Returns the bindings that a federated exchange needs upstream. {@code suffix} identifies its relay exchange. */
    default Set<UpstreamBinding> bindings(DefinitionsImage image, String suffix) {
        return Set.of();
    }
}
