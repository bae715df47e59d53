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
 * Finds regexes in policies and permissions that an earlier version accepted but this version rejects. They are kept
 * but match nothing, so the operator needs a warning. Deterministic.
 */
public final class UnsupportedPatternCheck {
    private final List<String> warnings = new ArrayList<>();

    private UnsupportedPatternCheck() {}

    public static List<String> findWarnings(DefinitionsImage image) {
        UnsupportedPatternCheck checker = new UnsupportedPatternCheck();
        for (VhostName vhost : image.vhosts().keySet()) {
            image.policies(vhost).values().forEach(policy -> checker.check("policy", policy));
            image.operatorPolicies(vhost).values().forEach(policy -> checker.check("operator policy", policy));
            image.permissions(vhost).forEach(checker::check);
            image.topicPermissions(vhost).forEach(checker::check);
        }
        return checker.warnings;
    }

    private void check(String kind, PolicyDefinition policy) {
        check(policy.pattern(), kind + " '" + policy.name() + "' of vhost '" + policy.vhost() + "'");
    }

    private void check(PermissionDefinition permission) {
        String subject = "permission of user '" + permission.user() + "' in vhost '" + permission.vhost() + "'";
        check(permission.configure(), "configure " + subject);
        check(permission.write(), "write " + subject);
        check(permission.read(), "read " + subject);
    }

    private void check(TopicPermissionDefinition topic) {
        String subject = "permission of user '" + topic.user() + "' for the topics of exchange '" + topic.exchange()
                + "' in vhost '" + topic.vhost() + "'";
        check(TopicPattern.expand(topic.write(), topic.user(), topic.vhost()), "write " + subject);
        check(TopicPattern.expand(topic.read(), topic.user(), topic.vhost()), "read " + subject);
    }

    private void check(String pattern, String subject) {
        PolicyValidation.checkPattern(pattern)
                .ifPresent(error -> warnings.add("the " + subject + " matches nothing: " + error));
    }
}
