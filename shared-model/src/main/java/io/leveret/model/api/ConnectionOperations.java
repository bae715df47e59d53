package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;

import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import java.util.List;

/** Operations on connections, channels and consumers. */
public final class ConnectionOperations {
    public static final Operation<List<ConnectionView>> LIST = list("connections", ConnectionView.class)
            .forward(Tag.MANAGEMENT, "Lists all connections")
            .accepts(Query.PAGED, Query.SAMPLES);
    public static final Operation<ConnectionView> GET = get("connections/{name}", ConnectionView.class)
            .forward(Tag.MANAGEMENT, "One connection")
            .accepts(Query.COLUMNS, Query.SAMPLES);
    public static final Operation<Void> CLOSE = delete("connections/{name}")
            .expose(Tag.MANAGEMENT, "Closes a connection, with the reason in the header X-Reason")
            .audited(Audit.action("close", "connection"));
    public static final Operation<List<ChannelView>> CHANNELS_OF = list(
                    "connections/{name}/channels", ChannelView.class)
            .expose(Tag.MANAGEMENT, "Lists the channels of a connection")
            .accepts(Query.PAGED);
    public static final Operation<List<Object>> LIST_OF_USER = list("connections/username/{name}", Object.class)
            .expose(Tag.MANAGEMENT, "Lists the connections of a user")
            .accepts(Query.PAGED);
    public static final Operation<Void> CLOSE_OF_USER = delete("connections/username/{name}")
            .refusesIgnored("vhost", "node", "connection", "connection_name", "peer_host", "pattern")
            .expose(Tag.MANAGEMENT, "Closes the connections of a user");
    public static final Operation<List<ChannelView>> CHANNELS = list("channels", ChannelView.class)
            .forward(Tag.MANAGEMENT, "Lists all channels")
            .accepts(Query.PAGED, Query.SAMPLES);
    public static final Operation<ChannelView> CHANNEL = get("channels/{name}", ChannelView.class)
            .forward(Tag.MANAGEMENT, "One channel, with its consumers")
            .accepts(Query.COLUMNS, Query.SAMPLES);
    public static final Operation<List<ConsumerView>> CONSUMERS = list("consumers", ConsumerView.class)
            .forward(Tag.MANAGEMENT, "Lists all consumers")
            .accepts(Query.PAGED);
    public static final Operation<List<ConsumerView>> CONSUMERS_IN_VHOST = list("consumers/{vhost}", ConsumerView.class)
            .forward(Tag.MANAGEMENT, "Lists the consumers of a vhost")
            .accepts(Query.PAGED);

    private ConnectionOperations() {}
}
