package io.leveret.model.definition;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queue types, with the arguments, policies, and replication and delivery rules that apply to each. Applying Raft
 * commands depends on these rules, so changing a rule of an existing type breaks format compatibility.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets are immutable, and the predicates stateless
public enum QueueType {
    CLASSIC("classic", ApplyTo::coversClassicQueues),

    QUORUM(
            "quorum",
            ApplyTo::coversQuorumQueues,
            Rule.REPLICATES_BY_MAJORITY,
            Rule.COUNTS_DELIVERIES,
            Rule.KEEPS_UNACKED),

    /** The internal queue of a delayed-message exchange. It is stored and listed as a quorum queue. */
    DELAY(
            QUORUM.keyword,
            QUORUM.policyScope,
            Rule.REPLICATES_BY_MAJORITY,
            Rule.COUNTS_DELIVERIES,
            Rule.HOLDS_UNTIL_DUE,
            Rule.IGNORES_POLICIES),

    /** Recognised in declarations and imports, but unsupported: no queue has this type. */
    STREAM("stream", applyTo -> false),

    /** An internal queue that is {@linkplain QueueKind#isCompacted compacted}. It is stored and listed as a quorum queue. */
    COMPACTED(QUORUM.keyword, QUORUM.policyScope, Rule.REPLICATES_BY_MAJORITY, Rule.IGNORES_POLICIES);

    /** The queue argument that selects the type. */
    public static final String ARGUMENT = "x-queue-type";

    /** A value of {@link #ARGUMENT} that means the same as a missing argument. */
    public static final String UNDEFINED = "undefined";

    /** The types that clients may declare. */
    public static final List<QueueType> DECLARABLE = List.of(CLASSIC, QUORUM);

    private enum Rule {
        REPLICATES_BY_MAJORITY,
        COUNTS_DELIVERIES,
        KEEPS_UNACKED,
        HOLDS_UNTIL_DUE,
        IGNORES_POLICIES
    }

    private final String keyword;
    private final Predicate<ApplyTo> policyScope;
    private final Set<Rule> rules;

    QueueType(String keyword, Predicate<ApplyTo> policyScope, Rule... rules) {
        this.keyword = keyword;
        this.policyScope = policyScope;
        this.rules = Set.of(rules);
    }

    /** Parses a queue type. Unknown values map to classic, because early releases stored them without validation. */
    public static QueueType of(@Nullable Object keyword) {
        return QUORUM.hasKeyword(keyword) ? QUORUM : CLASSIC;
    }

    /** Returns the type, classic or quorum, that the {@code x-queue-type} argument selects. */
    public static QueueType declaredBy(Map<String, ? extends @Nullable Object> arguments) {
        return of(arguments.get(ARGUMENT));
    }

    /** Returns the keywords of the {@link #DECLARABLE} types. */
    public static List<String> keywords() {
        return DECLARABLE.stream().map(QueueType::keyword).toList();
    }

    /** Returns the name used in arguments, JSON and settings. */
    public String keyword() {
        return keyword;
    }

    public boolean hasKeyword(@Nullable Object value) {
        return keyword.equals(value);
    }

    /** Returns the name that RabbitMQ uses in errors and events, such as {@code rabbit_quorum_queue}. */
    public String moduleName() {
        return "rabbit_" + keyword + "_queue";
    }

    /** Returns the queue arguments that RabbitMQ 3.13 refuses for this queue type. */
    public Set<String> inapplicableArguments() {
        return Set.copyOf(PolicyKey.matching(this::refusesArgument).stream()
                .map(PolicyKey::argument)
                .toList());
    }

    /** Returns the keys that prevent a policy from matching queues of this type. */
    public Set<String> inapplicablePolicyKeys() {
        return PolicyKey.names(this::skipsPolicyWith);
    }

    private boolean refusesArgument(@Nullable PolicyKey key) {
        return this != STREAM && key != null && key.hasArgument() && !isCoveredBy(key.appliesTo());
    }

    /** Only classic queues skip a policy with another type's key. */
    private boolean skipsPolicyWith(@Nullable PolicyKey key) {
        return this == CLASSIC
                && key != null
                && !key.has(PolicyKey.Trait.ARGUMENT_ONLY)
                && (key.appliesTo() == ApplyTo.QUORUM_QUEUES || key.appliesTo() == ApplyTo.STREAMS);
    }

    public boolean isCoveredBy(ApplyTo applyTo) {
        return policyScope.test(applyTo);
    }

    /** Returns whether a policy's {@code apply-to} and keys allow it to match queues of this type. */
    public boolean accepts(PolicyDefinition policy) {
        return isCoveredBy(policy.applyTo())
                && inapplicableKeysOf(policy.definition()).isEmpty();
    }

    /** Returns the keys of a policy's definition that prevent it from matching queues of this type. */
    public List<String> inapplicableKeysOf(Map<String, ? extends @Nullable Object> definition) {
        return inapplicableKeysAmong(definition.keySet());
    }

    List<String> inapplicableKeysAmong(Collection<String> keys) {
        return filterInapplicable(keys, name -> skipsPolicyWith(PolicyKey.of(name)), "");
    }

    /** Returns those of a queue's arguments that this type does not support. */
    public List<String> inapplicableArgumentsOf(Map<String, ? extends @Nullable Object> arguments) {
        return filterInapplicable(arguments.keySet(), name -> refusesArgument(PolicyKey.ofArgument(name)), "x-");
    }

    /** A delivery limit applies to every type if it comes with a retry type. */
    private static List<String> filterInapplicable(
            Collection<String> names, Predicate<String> inapplicable, String prefix) {
        return names.stream()
                .filter(inapplicable)
                .filter(name -> !name.equals(prefix + PolicyKey.DELIVERY_LIMIT)
                        || !names.contains(prefix + PolicyKey.DELAYED_RETRY_TYPE))
                .toList();
    }

    /** Whether policies are ignored for this type, because a policy's limit would remove messages that the broker needs. */
    public boolean ignoresPolicies() {
        return rules.contains(Rule.IGNORES_POLICIES);
    }

    /**
     * Whether the replicas follow {@link MirroringPolicy#ofQuorumQueue} instead of ha-* keys. Such a queue must be
     * durable and not exclusive, persists every message, and needs a majority in sync to accept a publish.
     */
    public boolean replicatesByMajority() {
        return rules.contains(Rule.REPLICATES_BY_MAJORITY);
    }

    /** Whether requeues are counted, so that a delivery limit applies, even without delayed retry. */
    public boolean countsDeliveries() {
        return rules.contains(Rule.COUNTS_DELIVERIES);
    }

    /** Whether consumers keep their unacked messages when the leader fails, even without {@code ha-keep-unacked}. */
    public boolean keepsUnacked() {
        return rules.contains(Rule.KEEPS_UNACKED);
    }

    /** Whether each message leaves the queue when its own delay has elapsed, rather than in FIFO order. */
    public boolean holdsUntilDue() {
        return rules.contains(Rule.HOLDS_UNTIL_DUE);
    }
}
