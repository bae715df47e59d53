package io.leveret.admin.cluster;

import io.leveret.model.api.Operation.Call;

/**
 * Applies changes to the cluster. All changes from the HTTP API and the management UI go through this interface.
 *
 * <ul>
 * <li>{@link BrokerRefusedException}: a node refused the change. Nothing was changed.
 * <li>{@link BrokerUnavailableException}: no node accepted the request. Nothing was changed.
 * <li>{@link UnknownOutcomeException}: the change was sent, but no response arrived. It is not retried.
 * </ul>
 */
public interface BrokerCommands {
    CommandResponse apply(Call<?> change);
}
