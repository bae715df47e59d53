package io.leveret.node.control.spi;

import io.leveret.model.UndecodedText;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.settings.VhostDefaults;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies this node's configured defaults (users, limits, policies) to a new vhost. They are stored as ordinary
 * definitions, so all nodes agree on them whatever their settings. A null {@code queueType} is classic. Thread-safe.
 */
public record VhostInitializer(@Nullable String queueType, VhostDefaults defaults) {
    private static final Logger LOG = LoggerFactory.getLogger(VhostInitializer.class);
    private static final int SALT_BYTES = 4;

    /** Returns the changes that set up a new vhost. A default user who already exists is only granted permissions. */
    public List<DefinitionChange> initialChanges(VhostName vhost, Predicate<UserName> userExists, Randomness random) {
        List<DefinitionChange> changes = new ArrayList<>();
        if (queueType != null) {
            changes.add(new DefinitionChange.SetVhostSettings(vhost, new VhostSettings(false, queueType)));
        }
        Map<String, Object> limits = defaults.limits(vhost);
        if (!limits.isEmpty()) {
            changes.add(new DefinitionChange.PutParameter(
                    new ParameterDefinition(vhost, "vhost-limits", "limits", limits, null)));
        }
        defaults.operatorPolicies(vhost).forEach(policy -> changes.add(new DefinitionChange.PutOperatorPolicy(policy)));
        for (VhostDefaults.User user : defaults.users(vhost)) {
            UserName name = user.permission().user();
            if (!userExists.test(name)) {
                changes.add(new DefinitionChange.PutUser(
                        new UserDefinition(name, hash(user, random), PasswordHash.SHA_256, user.tags())));
            }
            changes.add(new DefinitionChange.PutPermission(user.permission()));
        }
        return changes;
    }

    private static String hash(VhostDefaults.User user, Randomness random) {
        String password = user.password();
        if (password != null && UndecodedText.isIn(password)) {
            LOG.warn("default user '{}' gets no password: {}", user, UndecodedText.errorMessage("the setting"));
            return "";
        }
        byte[] salt = new byte[SALT_BYTES];
        random.fill(salt);
        return password == null ? "" : PasswordHash.of(password, salt);
    }
}
