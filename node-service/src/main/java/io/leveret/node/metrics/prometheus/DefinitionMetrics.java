package io.leveret.node.metrics.prometheus;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** Writes the metrics of the cluster's vhosts and exchanges. Thread-safe. */
final class DefinitionMetrics {
    private DefinitionMetrics() {}

    static void write(DefinitionsImage image, MetricSelection selection, MetricsWriter out) {
        List<VhostName> vhosts = image.vhosts().keySet().stream()
                .filter(vhost -> selection.hasVhost(vhost.value()))
                .toList();
        List<ExchangeDefinition> exchanges = vhosts.stream()
                .flatMap(vhost -> image.exchanges(vhost).values().stream())
                .filter(exchange -> !exchange.name().value().isEmpty())
                .toList();
        out.clusterWide(MetricFamily.VHOST_STATUS)
                .labelled(vhosts, vhost -> Labels.of("vhost", vhost.value()))
                .gauge("rabbitmq_cluster_vhost_status", "1 for each vhost, because none stops by itself", vhost -> 1);
        out.clusterWide(MetricFamily.EXCHANGE_NAMES)
                .labelled(exchanges, DefinitionMetrics::labels)
                .gauge("rabbitmq_cluster_exchange_name", "1 for each exchange", exchange -> 1);
        out.clusterWide(MetricFamily.EXCHANGE_BINDINGS)
                .labelled(exchanges, DefinitionMetrics::labels)
                .gauge(
                        "rabbitmq_cluster_exchange_bindings",
                        "Bindings from the exchange",
                        exchange -> image.bindingsFrom(exchange.name()).size());
    }

    private static Labels labels(ExchangeDefinition exchange) {
        ExchangeName name = exchange.name();
        return Labels.of("vhost", name.vhost().value(), "exchange", name.value(), "type", exchange.type());
    }
}
