package io.leveret.model.openapi;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.control.PermissionDeclaration;
import io.leveret.model.control.UserDeclaration;
import io.leveret.model.view.AuthBackendView;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.ExchangeView;
import io.leveret.model.view.FederationLinkView;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.NamedView;
import io.leveret.model.view.NodeView;
import io.leveret.model.view.QueueTraffic;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VhostView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes the JSON that the server reads or builds without a matching record. These records only yield schemas, with
 * their fields in snake case. A system test compares them with real responses.
 */
final class UntypedBodies {
    /** The JSON form of records that serialize themselves. */
    static final Map<Class<?>, Class<?>> SUBSTITUTES = Map.of(
            io.leveret.model.view.Rate.class,
            Rate.class,
            io.leveret.model.view.MessageStats.class,
            MessageStats.class,
            CounterSet.class,
            ChurnRates.class);

    /** The optional fields that the HTTP API adds to a record's components. */
    static final Map<Class<?>, List<Class<?>>> ADDITIONS = Map.of(
            QueueView.class,
            List.of(QuorumFields.class, QueueTraffic.class),
            NodeView.class,
            List.of(NodeCounters.class, ChurnRates.class),
            ExchangeView.class,
            List.of(ExchangeFields.class),
            VhostView.class,
            List.of(VhostFields.class),
            FederationLinkView.class,
            List.of(LinkFields.class),
            UserDeclaration.class,
            List.of(UserFields.class));

    private static final Map<Operation<?>, Class<?>> REQUESTS = Map.of(
            MigrationOperations.CHECK,
            MigrationCheckRequest.class,
            MigrationOperations.START,
            MigrationRequest.class,
            StandbyOperations.FOLLOW,
            FollowRequest.class,
            StandbyOperations.SWITCH_OVER,
            SwitchoverRequest.class,
            StandbyOperations.VERIFY,
            VerificationRequest.class);

    private static final Map<Operation<?>, Class<?>> RESPONSES = Map.ofEntries(
            Map.entry(AuthOperations.SETTINGS, AuthSettings.class),
            Map.entry(AuthOperations.HASH_PASSWORD, PasswordHash.class),
            Map.entry(ClusterOperations.EXTENSIONS, Extension.class),
            Map.entry(ClusterOperations.DEPRECATED, NamedView.class),
            Map.entry(ClusterOperations.DEPRECATED_IN_USE, NamedView.class),
            Map.entry(ConnectionOperations.LIST_OF_USER, UserConnection.class),
            Map.entry(MessageOperations.BODY, byte[].class),
            Map.entry(NodeOperations.MEMORY, NodeMemory.class),
            Map.entry(NodeOperations.RELATIVE_MEMORY, NodeMemory.class),
            Map.entry(QueueOperations.QUORUM_STATUS, QuorumMember.class),
            Map.entry(StandbyOperations.FOLLOW, FollowResponse.class),
            Map.entry(StandbyOperations.PROMOTE, StandbyView.class));

    private UntypedBodies() {}

    static Class<?> requestType(Operation<?> operation) {
        return REQUESTS.getOrDefault(operation, operation.requestType());
    }

    static Class<?> responseType(Operation<?> operation) {
        boolean isCheck = operation.template().pattern().matches("(health|aliveness).*");
        return isCheck ? HealthCheck.class : RESPONSES.getOrDefault(operation, operation.responseType());
    }

    /** Marks a record in which each field is accompanied by its rate, as {@code NAME_details}. */
    interface Counters {}

    /**
     * An error. Some operations add fields.
     *
     * @param error a code, such as {@code bad_request}
     * @param reason the message, or a list where RabbitMQ reports one
     * @param status {@code failed}, if a check has failed
     * @param report the result for each object of a refused import
     * @param routed true if a publish was routed, but then rejected
     * @param confirmed false if a queue rejected a publish
     */
    record ErrorResponse(
            @Nullable String error,
            @Nullable Object reason,
            @Nullable String status,
            @Nullable ImportReport report,
            @Nullable Boolean routed,
            @Nullable Boolean confirmed) {}

    /**
     * The result of a health check. The optional fields depend on the check.
     *
     * @param status {@code ok} or {@code failed}
     * @param reason why the check failed
     * @param error an error code, if the check could not run
     * @param node the checked node, if the admin chose it
     * @param alarms the {@code node} and {@code resource} of each alarm
     * @param queues the {@code name}, {@code readable_name}, {@code vhost}, {@code virtual_host} and {@code type} of
     *     each affected queue
     * @param networkProblems a message for each broken link and unresponsive node
     * @param lasting whether waiting cannot make it safe to stop the node
     * @param expired the listeners whose certificates expire, with their files and expiry times
     * @param backends the result for each backend and node
     * @param port the port that was found
     * @param ports the open ports
     * @param protocol the protocol that was found
     * @param protocols the protocols that have a listener
     * @param missing the port, protocol or list of protocols without a listener
     * @param connections the number of open connections
     * @param online the number of running nodes
     * @param target the target cluster size
     */
    record HealthCheck(
            @Nullable String status,
            @Nullable String reason,
            @Nullable String error,
            @Nullable String node,
            @Nullable List<Map<String, String>> alarms,
            @Nullable List<Map<String, String>> queues,
            @Nullable List<String> networkProblems,
            @Nullable Boolean lasting,
            @Nullable List<Map<String, Object>> expired,
            @Nullable List<AuthBackendView> backends,
            @Nullable Integer port,
            @Nullable List<Integer> ports,
            @Nullable String protocol,
            @Nullable List<String> protocols,
            @Nullable Object missing,
            @Nullable Integer connections,
            @Nullable Integer online,
            @Nullable Integer target) {}

    /**
     * The settings of single sign-on.
     *
     * @param oauthEnabled whether single sign-on is on
     * @param oauthResourceServers the {@code id}, {@code oauth_provider_url} and any {@code oauth_metadata_url}, by
     *     resource server
     * @param oauthDisableBasicAuth whether the login page has no password form
     * @param oauthClientId the admin's client id
     * @param oauthScopes the requested scopes, separated by spaces
     * @param enableUaa false, for older clients
     * @param uaaClientId empty, for older clients
     * @param uaaLocation empty, for older clients
     */
    record AuthSettings(
            boolean oauthEnabled,
            @Nullable Map<String, Map<String, String>> oauthResourceServers,
            @Nullable Boolean oauthDisableBasicAuth,
            @Nullable String oauthClientId,
            @Nullable String oauthScopes,
            @Nullable Boolean enableUaa,
            @Nullable String uaaClientId,
            @Nullable String uaaLocation) {}

    /**
     * A hashed password.
     *
     * @param ok the salted SHA-256 hash in Base64
     */
    record PasswordHash(String ok) {}

    /**
     * An extension of RabbitMQ's management UI, for clients that expect one.
     *
     * @param javascript always {@code dispatcher.js}
     */
    record Extension(String javascript) {}

    /**
     * A connection of a user.
     *
     * @param name the connection's name
     * @param vhost the name of the vhost
     * @param user the user name
     * @param node the node that the client is connected to
     */
    record UserConnection(String name, String vhost, String user, String node) {}

    /**
     * The memory use of a node.
     *
     * @param memory an object with RabbitMQ's categories and their {@code total}, or the string {@code not_available}
     *     if the node does not report them
     */
    record NodeMemory(Object memory) {}

    /**
     * A member of a quorum queue.
     *
     * @param nodeName the member's node
     * @param raftState {@code leader}, {@code follower}, or {@code noproc} if its node is down
     * @param membership {@code voter}, or {@code promotable} until it is in sync
     */
    record QuorumMember(
            @JsonProperty("Node Name") String nodeName,
            @JsonProperty("Raft State") String raftState,
            @JsonProperty("Membership") String membership) {}

    /**
     * A page of queues.
     *
     * @param items the queues on this page
     * @param page the page number, from 1
     * @param pageSize the maximum number of items per page
     * @param pageCount the number of pages
     * @param itemCount the number of items on this page
     * @param filteredCount the number of items that match the name filter
     * @param totalCount the number of items before filtering
     */
    record QueuePage(
            List<QueueView> items,
            int page,
            int pageSize,
            int pageCount,
            int itemCount,
            int filteredCount,
            int totalCount) {}

    /**
     * The cluster or file to check.
     *
     * @param from the URL of RabbitMQ's HTTP API, with a user and password
     * @param definitions a definitions file, which is checked instead of a cluster
     */
    record MigrationCheckRequest(
            @Nullable String from, @Nullable Map<String, Object> definitions) {}

    /**
     * The cluster to migrate from.
     *
     * @param from the URL of RabbitMQ's HTTP API, with a user and password; required unless an existing migration is
     *     resumed
     * @param amqp the AMQP URIs of its nodes, without a vhost. Default: the addresses that it lists
     */
    record MigrationRequest(@Nullable String from, @Nullable List<String> amqp) {}

    /**
     * The active cluster to replicate from.
     *
     * @param uris the AMQP URIs of its nodes, with a user and password
     * @param force whether to follow although the vhost has messages or queues of its own here. Its messages are
     *     then set aside, and its definitions replaced
     */
    record FollowRequest(List<String> uris, @Nullable Boolean force) {}

    /**
     * The result of making a vhost passive.
     *
     * @param warning a problem that did not prevent it
     */
    record FollowResponse(@Nullable String warning) {}

    /**
     * A request to the passive cluster to become active.
     *
     * @param uris this cluster's own AMQP URIs, which the other one will replicate from. Default: those of the last
     *     switchover
     */
    record SwitchoverRequest(@Nullable List<String> uris) {}

    /**
     * A request for one step of a comparison.
     *
     * @param queue the only queue to compare. Default: all
     * @param cursor the cursor from the previous step
     */
    record VerificationRequest(
            @Nullable String queue, @Nullable String cursor) {}

    /**
     * The rate of change of a metric. Samples are present only on request.
     *
     * @param rate the current change per second
     * @param avg the mean of the samples
     * @param avgRate the mean change per second between the oldest and the newest sample
     * @param samples earlier values, newest first
     */
    record Rate(
            double rate,
            @Nullable Double avg,
            @Nullable Double avgRate,
            @Nullable List<Sample> samples) {}

    /**
     * An earlier value of a metric.
     *
     * @param sample the value
     * @param timestamp its time, in milliseconds since the epoch
     */
    record Sample(long sample, long timestamp) {}

    /**
     * Cumulative message counters. One that is unused or does not apply to the object is absent.
     *
     * @param publish the published messages
     * @param publishIn the messages published to an exchange
     * @param publishOut the messages that an exchange has routed
     * @param confirm the confirmed publishes
     * @param returnUnroutable the unroutable messages that were returned to their publishers
     * @param dropUnroutable the unroutable messages that were dropped
     * @param deliver the deliveries to consumers that acknowledge manually
     * @param deliverNoAck the deliveries to consumers with automatic acks
     * @param get the messages fetched by {@code basic.get} with manual acks
     * @param getNoAck the messages fetched by {@code basic.get} with automatic acks
     * @param getEmpty the calls of {@code basic.get} that found no message; 0 for a queue
     * @param deliverGet the sum of all delivered and fetched messages
     * @param redeliver the deliveries that had the redelivered flag
     * @param ack the acknowledged messages
     */
    record MessageStats(
            @Nullable Long publish,
            @Nullable Long publishIn,
            @Nullable Long publishOut,
            @Nullable Long confirm,
            @Nullable Long returnUnroutable,
            @Nullable Long dropUnroutable,
            @Nullable Long deliver,
            @Nullable Long deliverNoAck,
            @Nullable Long get,
            @Nullable Long getNoAck,
            @Nullable Long getEmpty,
            @Nullable Long deliverGet,
            @Nullable Long redeliver,
            @Nullable Long ack)
            implements Counters {}

    /**
     * Counts of created and removed objects, since each node started.
     *
     * @param connectionCreated the opened connections
     * @param connectionClosed the closed connections
     * @param channelCreated the opened channels
     * @param channelClosed the closed channels
     * @param queueDeclared the declarations of queues, including existing ones
     * @param queueCreated the created queues
     * @param queueDeleted the deleted queues
     */
    record ChurnRates(
            @Nullable Long connectionCreated,
            @Nullable Long connectionClosed,
            @Nullable Long channelCreated,
            @Nullable Long channelClosed,
            @Nullable Long queueDeclared,
            @Nullable Long queueCreated,
            @Nullable Long queueDeleted)
            implements Counters {}

    /**
     * The counters of a node since it started.
     *
     * @param gcNum the number of garbage collections
     * @param ioReadCount the journal records read
     * @param ioReadBytes the bytes that the process has read from disk; 0 except on Linux
     * @param ioWriteCount the groups of journal records written
     * @param ioWriteBytes the bytes written to the journal, including compaction
     * @param ioSyncCount the number of fsyncs
     * @param ioSeekCount always 0
     * @param ioReopenCount always 0
     * @param msgStoreReadCount the journal records read
     * @param msgStoreWriteCount the journal records appended
     * @param ioReadAvgTime the mean milliseconds per read
     * @param ioWriteAvgTime the mean milliseconds per write
     * @param ioSyncAvgTime the mean milliseconds per fsync
     * @param ioSeekAvgTime always 0
     */
    record NodeCounters(
            @Nullable Long gcNum,
            @Nullable Long ioReadCount,
            @Nullable Long ioReadBytes,
            @Nullable Long ioWriteCount,
            @Nullable Long ioWriteBytes,
            @Nullable Long ioSyncCount,
            @Nullable Long ioSeekCount,
            @Nullable Long ioReopenCount,
            @Nullable Long msgStoreReadCount,
            @Nullable Long msgStoreWriteCount,
            @Nullable Double ioReadAvgTime,
            @Nullable Double ioWriteAvgTime,
            @Nullable Double ioSyncAvgTime,
            @Nullable Double ioSeekAvgTime)
            implements Counters {}

    /**
     * The additional fields of a quorum queue.
     *
     * @param leader the node of a quorum queue's running leader
     * @param members the nodes with a replica of a quorum queue
     * @param online the members of a quorum queue that are running
     */
    record QuorumFields(
            @Nullable String leader,
            @Nullable List<String> members,
            @Nullable List<String> online) {}

    /**
     * The computed fields of an exchange.
     *
     * @param outgoing always empty; only in the response for a single exchange
     */
    record ExchangeFields(@Nullable List<Object> outgoing) {}

    /**
     * The computed fields of a vhost.
     *
     * @param protectedFromDeletion whether deleting it is refused
     */
    record VhostFields(@Nullable Boolean protectedFromDeletion) {}

    /**
     * The computed fields of a federation link.
     *
     * @param localChannel has {@code message_stats.publish} and {@code message_stats.confirm}, which both count the
     *     moved messages
     */
    record LinkFields(@Nullable Map<String, Object> localChannel) {}

    /**
     * The fields of a new user that the admin handles itself.
     *
     * @param permissions the permissions to grant, by vhost
     */
    record UserFields(@Nullable Map<String, PermissionDeclaration> permissions) {}
}
