package io.leveret.node.broker.exchange;

/** The bindings of a topic exchange, which a {@link TopicMatcher} searches. */
final class TopicTable implements BindingTable {
    private final KeyIndex index;
    private final TopicMatcher matcher;

    TopicTable(KeyIndex index) {
        this.index = index;
        matcher = new TopicMatcher(index::hasKeyStartingWith);
    }

    @Override
    public void match(RoutingInput input, Matches matches) {
        for (String routingKey : input.routingKeys()) {
            matcher.match(routingKey, key -> index.addExactMatches(key, matches));
        }
    }
}
