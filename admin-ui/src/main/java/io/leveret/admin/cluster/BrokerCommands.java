package io.leveret.admin.cluster;

/**
 * Changes the cluster. Every change by the API and the management UI goes through this interface.
 *
 * <ul>
 *   <li>{@link BrokerRefusedException}: a node refused the change. Nothing was changed.
 *   <li>{@link BrokerUnavailableException}: no node accepted the request. Nothing was changed.
 *   <li>{@link UnknownOutcomeException}: the change was sent, but no answer came. It is not sent again automatically.
 * </ul>
 */
public interface BrokerCommands {
    /** Makes a change and returns the node's answer. */
    CommandResponse apply(Mutation mutation);
}
