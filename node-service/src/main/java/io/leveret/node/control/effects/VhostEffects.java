package io.leveret.node.control.effects;

import java.util.List;

/** Runs the comparisons that a change needs in one vhost, and keeps their counters. Not thread-safe. */
final class VhostEffects {
    final VhostChange change;
    final QueueEffects queues;
    final ExchangeEffects exchanges;
    final PlacementEffects placement;

    VhostEffects(VhostChange change, EffectList effects, LiveFacts facts, String plannedExchange) {
        this.change = change;
        this.queues = new QueueEffects(effects, facts);
        this.exchanges = new ExchangeEffects(effects);
        this.placement = new PlacementEffects(effects);
        if (change.changesTopology) {
            DeletionEffects.addTo(effects, change, facts);
        }
        if (change.after.image.vhost(change.vhost) == null || !(change.changesTopology || change.changesPolicies)) {
            return;
        }
        List<ExchangeEffects.Settings> settings = ExchangeEffects.resolve(change);
        RouteEffects routes = new RouteEffects(change, settings);
        Destinations destinations = new Destinations(change.after, change.before, plannedExchange);
        Destinations oldDestinations = change.changesTopology || routes.hasChanges() || !plannedExchange.isEmpty()
                ? new Destinations(change.before, change.before, "")
                : destinations;
        queues.compare(change, oldDestinations, destinations);
        exchanges.compare(settings, oldDestinations, destinations);
        routes.addTo(effects, facts);
        if (change.changesPolicies) {
            placement.forecast(change, facts);
            new PolicyCoverage(effects, change, false).check();
            new PolicyCoverage(effects, change, true).check();
        }
    }
}
