package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Exported definitions. A single-vhost export omits users, vhosts, permissions, global parameters and vhost names.
 *
 * @param rabbitVersion the compatible RabbitMQ version
 * @param compatibleVersion the same as {@code rabbitVersion}
 * @param productName the product that exported the file
 * @param productVersion the version of the product that exported the file
 * @param users the internal users
 * @param vhosts the virtual hosts
 * @param permissions the users' permissions in vhosts
 * @param topicPermissions the users' permissions at topic exchanges
 * @param parameters the runtime parameters of vhosts, including shovels and federation upstreams
 * @param globalParameters the cluster-wide runtime parameters
 * @param policies the policies
 * @param queues the queues, without their messages
 * @param exchanges the exchanges, except predeclared ones
 * @param bindings the bindings, except those of the default exchange
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DefinitionsView(
        @JsonProperty("rabbit_version") String rabbitVersion,
        @JsonProperty("rabbitmq_version") @Nullable String compatibleVersion,
        @JsonProperty("product_name") @Nullable String productName,
        @JsonProperty("product_version") @Nullable String productVersion,
        @Nullable List<UserView> users,
        @Nullable List<ExportedVhost> vhosts,
        @Nullable List<PermissionView> permissions,
        @JsonProperty("topic_permissions") @Nullable List<TopicPermissionView> topicPermissions,
        List<ParameterView> parameters,
        @JsonProperty("global_parameters") @Nullable List<GlobalParameterView> globalParameters,
        List<PolicyView> policies,
        List<ExportedQueue> queues,
        List<ExportedExchange> exchanges,
        List<ExportedBinding> bindings) {

    /**
     * An exported vhost.
     *
     * @param name the vhost's name
     * @param description a description for people
     * @param tags free-form labels
     * @param defaultQueueType the type of queues that are declared without one; absent if unset
     * @param metadata the vhost's settings, as RabbitMQ exports them
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ExportedVhost(
            String name,
            @Nullable String description,
            @Nullable List<String> tags,
            @JsonProperty("default_queue_type") @Nullable String defaultQueueType,
            VhostView.@Nullable Metadata metadata) {}

    /**
     * An exported queue.
     *
     * @param name the queue's name
     * @param vhost the name of the vhost
     * @param isDurable whether it survives a restart
     * @param isAutoDelete whether it is deleted when its last consumer leaves
     * @param arguments the arguments with which it was declared
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ExportedQueue(
            String name,
            @Nullable String vhost,
            @JsonProperty("durable") boolean isDurable,
            @JsonProperty("auto_delete") boolean isAutoDelete,
            Map<String, Object> arguments) {}

    /**
     * An exported exchange.
     *
     * @param name the exchange's name
     * @param vhost the name of the vhost
     * @param type the exchange type, such as {@code topic}
     * @param isDurable whether it survives a restart
     * @param isAutoDelete whether it is deleted when its last binding is removed
     * @param isInternal whether only other exchanges may publish to it
     * @param arguments the arguments with which it was declared
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ExportedExchange(
            String name,
            @Nullable String vhost,
            String type,
            @JsonProperty("durable") boolean isDurable,
            @JsonProperty("auto_delete") boolean isAutoDelete,
            @JsonProperty("internal") boolean isInternal,
            Map<String, Object> arguments) {}

    /**
     * An exported binding.
     *
     * @param source the source exchange
     * @param vhost the name of the vhost
     * @param destination the name of the destination queue or exchange
     * @param destinationType {@code queue} or {@code exchange}
     * @param routingKey the binding key
     * @param arguments the binding's arguments
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ExportedBinding(
            String source,
            @Nullable String vhost,
            String destination,
            @JsonProperty("destination_type") String destinationType,
            @JsonProperty("routing_key") String routingKey,
            Map<String, Object> arguments) {}
}
