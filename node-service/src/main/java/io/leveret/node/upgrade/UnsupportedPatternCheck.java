package io.leveret.node.upgrade;

import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.node.broker.auth.TopicPattern;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds patterns that this version refuses, in definitions that an earlier version accepted. The definitions stay, but
 * these patterns match nothing, and an operator should know. Pure.
 */
public final class UnsupportedPatternCheck {
    private final List<String> found = new ArrayList<>();

    private UnsupportedPatternCheck() {}

    /** A sentence for each such pattern. */
    public static List<String> in(DefinitionsImage image) {
        UnsupportedPatternCheck patterns = new UnsupportedPatternCheck();
        for (VhostName vhost : image.vhosts().keySet()) {
            image.policies(vhost).values().forEach(policy -> patterns.check("policy", policy));
            image.operatorPolicies(vhost).values().forEach(policy -> patterns.check("operator policy", policy));
            image.permissions(vhost).forEach(patterns::check);
            image.topicPermissions(vhost).forEach(patterns::check);
        }
        return patterns.found;
    }

    private void check(String kind, PolicyDefinition policy) {
        check(policy.pattern(), kind + " '" + policy.name() + "' of vhost '" + policy.vhost() + "'");
    }

    private void check(PermissionDefinition permission) {
        String whose = "permission of user '" + permission.user() + "' in vhost '" + permission.vhost() + "'";
        check(permission.configure(), "configure " + whose);
        check(permission.write(), "write " + whose);
        check(permission.read(), "read " + whose);
    }

    private void check(TopicPermissionDefinition topic) {
        String whose = "permission of user '" + topic.user() + "' for the topics of exchange '" + topic.exchange()
                + "' in vhost '" + topic.vhost() + "'";
        check(TopicPattern.expand(topic.write(), topic.user(), topic.vhost()), "write " + whose);
        check(TopicPattern.expand(topic.read(), topic.user(), topic.vhost()), "read " + whose);
    }

    private void check(String pattern, String what) {
        PolicyValidation.checkPattern(pattern)
                .ifPresent(fault -> found.add("the " + what + " matches nothing: " + fault));
    }
}
