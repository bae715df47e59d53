package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An exchange.
 *
 * @param name the exchange's name; empty for the default exchange
 * @param vhost the name of the vhost
 * @param type the exchange type, such as {@code topic}
 * @param isDurable whether it survives a restart
 * @param isAutoDelete whether it is deleted when its last binding is removed
 * @param isInternal whether only other exchanges may publish to it
 * @param arguments the arguments with which it was declared
 * @param declaredBy who declared it; only for predeclared exchanges
 * @param policy the name of the top policy that applies; absent if none does
 * @param messageStats message counters and their rates
 * @param incoming the channels that publish to it; only in the response for a single exchange
 * @param messagesDelayed the number of messages that are not yet due; only for a delayed-message exchange, if known
 * @param inheritedPolicies the other policies that apply, because {@code policy} inherits, from the top; absent if none do
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ExchangeView(
        String name,
        String vhost,
        String type,
        @JsonProperty("durable") boolean isDurable,
        @JsonProperty("auto_delete") boolean isAutoDelete,
        @JsonProperty("internal") boolean isInternal,
        Map<String, Object> arguments,
        @JsonProperty("user_who_performed_action") @Nullable String declaredBy,
        @Nullable String policy,
        @JsonProperty("message_stats") @Nullable MessageStats messageStats,
        @Nullable List<Incoming> incoming,
        @JsonProperty("messages_delayed") @Nullable Long messagesDelayed,
        @JsonProperty("inherited_policies") @Nullable List<String> inheritedPolicies)
        implements Named, VhostScoped {
    /** Creates a view without the field that release 1.3.0 lacks. */
    public ExchangeView(
            String name,
            String vhost,
            String type,
            boolean isDurable,
            boolean isAutoDelete,
            boolean isInternal,
            Map<String, Object> arguments,
            @Nullable String declaredBy,
            @Nullable String policy,
            @Nullable MessageStats messageStats,
            @Nullable List<Incoming> incoming,
            @Nullable Long messagesDelayed) {
        this(
                name,
                vhost,
                type,
                isDurable,
                isAutoDelete,
                isInternal,
                arguments,
                declaredBy,
                policy,
                messageStats,
                incoming,
                messagesDelayed,
                null);
    }

    /**
     * The counters of one channel's publishes to the exchange.
     *
     * @param channel the publishing channel
     * @param stats message counters and their rates
     */
    public record Incoming(
            @JsonProperty("channel_details") ConsumerView.ChannelReference channel, MessageStats stats) {}

    /** Returns the names of all policies that apply, from the top. */
    public List<String> policies() {
        return Stream.concat(
                        Stream.ofNullable(policy),
                        Stream.ofNullable(inheritedPolicies).flatMap(List::stream))
                .toList();
    }

    /** Always empty, as in RabbitMQ by default. Present only in the response for a single exchange. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public @Nullable List<Object> outgoing() {
        return incoming == null ? null : List.of();
    }
}
