package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The creation, update or deletion of a policy. {@code before} or {@code after} is null if it does not exist then. */
public record PolicyReplacement(
        boolean isOperator,
        @Nullable PolicyDefinition before,
        @Nullable PolicyDefinition after) {
    public PolicyReplacement {
        if (before == null && after == null) {
            throw new IllegalArgumentException("a replacement needs a policy");
        }
    }

    /** Whether the change saves or deletes one policy or operator policy. */
    public static boolean isPolicyChange(DefinitionChange change) {
        return change instanceof DefinitionChange.PutPolicy
                || change instanceof DefinitionChange.DeletePolicy
                || change instanceof DefinitionChange.PutOperatorPolicy
                || change instanceof DefinitionChange.DeleteOperatorPolicy;
    }

    /** Lists the policies and operator policies of a vhost that differ. */
    public static List<PolicyReplacement> between(DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        return Stream.concat(
                        between(false, before.policies(vhost), after.policies(vhost)),
                        between(true, before.operatorPolicies(vhost), after.operatorPolicies(vhost)))
                .toList();
    }

    private static Stream<PolicyReplacement> between(
            boolean isOperator, Map<String, PolicyDefinition> before, Map<String, PolicyDefinition> after) {
        return Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)))
                .map(name -> new PolicyReplacement(isOperator, before.get(name), after.get(name)));
    }

    /** Returns the new policy, or the old one for a deletion. */
    public PolicyDefinition policy() {
        return after != null ? after : Objects.requireNonNull(before);
    }

    public boolean isAppliedIn(DefinitionsImage image) {
        return Objects.equals(after, currentIn(image));
    }

    @Nullable
    PolicyDefinition currentIn(DefinitionsImage image) {
        VhostName vhost = policy().vhost();
        return (isOperator ? image.operatorPolicies(vhost) : image.policies(vhost)).get(policy().name());
    }

    void write(RecordWriter out) {
        out.putFlag(isOperator);
        writePolicy(out, before);
        writePolicy(out, after);
    }

    private static void writePolicy(RecordWriter out, @Nullable PolicyDefinition policy) {
        out.putFlag(policy != null);
        if (policy != null) {
            DefinitionCodec.write(out, policy);
        }
    }

    static PolicyReplacement read(RecordReader in) {
        return new PolicyReplacement(
                in.getFlag(),
                in.getFlag() ? DefinitionCodec.readPolicy(in) : null,
                in.getFlag() ? DefinitionCodec.readPolicy(in) : null);
    }
}
