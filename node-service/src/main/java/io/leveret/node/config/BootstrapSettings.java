package io.leveret.node.config;

import io.leveret.model.UndecodedText;
import io.leveret.model.UserName;
import io.leveret.model.Values;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.settings.VhostDefaults;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.cluster.metadata.BootstrapUser;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.control.definitions.StartupDefinitions;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Settings for bootstrapping a cluster, initialising new vhosts, and loading definitions at each start.
 *
 * @param vhosts the vhosts to create; the first is the default vhost
 * @param permissions the configure, write and read patterns
 * @param definitions the path of the definitions to load, or null
 */
public record BootstrapSettings(
        String clusterName,
        String user,
        String password,
        List<String> tags,
        List<String> permissions,
        List<VhostName> vhosts,
        VhostInitializer vhostInitializer,
        @Nullable Path definitions) {
    private static final int SALT_BYTES = 4;
    private static final int CLUSTER_ID_BYTES = 16;
    private static final String QUEUE_TYPE = "LEVERET_DEFAULT_QUEUE_TYPE";
    private static final String PASSWORD = "LEVERET_DEFAULT_PASS";

    /** @throws ConfigException if a setting is invalid */
    static BootstrapSettings read(EnvironmentSettings env, String nodeName) {
        List<VhostName> vhosts = new ArrayList<>();
        vhosts.add(new VhostName(env.string("LEVERET_DEFAULT_VHOST", "/")));
        env.list("LEVERET_FURTHER_VHOSTS", "").forEach(vhost -> vhosts.add(new VhostName(vhost)));
        String definitions = env.optional("LEVERET_LOAD_DEFINITIONS");
        String user = env.string("LEVERET_DEFAULT_USER", "guest");
        // Read the raw value without trimming, because a password may begin or end with a space.
        String password = env.environment().getOrDefault(PASSWORD, "");
        if (password.isEmpty() && !user.equals("guest")) {
            throw new ConfigException("LEVERET_DEFAULT_USER (default_user): " + user
                    + " needs a password. Set default_pass in rabbitmq.conf, RABBITMQ_DEFAULT_PASS or " + PASSWORD);
        }
        return new BootstrapSettings(
                env.string("LEVERET_CLUSTER_NAME", nodeName),
                user,
                password.isEmpty() ? "guest" : password,
                env.list("LEVERET_DEFAULT_USER_TAGS", "administrator"),
                List.of(
                        readPattern(env, "LEVERET_DEFAULT_PERMISSION_CONFIGURE"),
                        readPattern(env, "LEVERET_DEFAULT_PERMISSION_WRITE"),
                        readPattern(env, "LEVERET_DEFAULT_PERMISSION_READ")),
                List.copyOf(vhosts),
                readVhostInitializer(env),
                definitions == null ? null : Path.of(definitions).toAbsolutePath());
    }

    private static VhostInitializer readVhostInitializer(EnvironmentSettings env) {
        String type = env.string(QUEUE_TYPE, QueueType.CLASSIC.keyword());
        if (!QueueType.keywords().contains(type)) {
            throw new ConfigException(QUEUE_TYPE + ": " + Values.invalid("queue type", type, "classic or quorum"));
        }
        try {
            return new VhostInitializer(
                    QueueType.CLASSIC.hasKeyword(type) ? null : type,
                    VhostDefaults.parse(env.environment().getOrDefault(VhostDefaults.VARIABLE, "")));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(VhostDefaults.VARIABLE + ": " + e.getMessage());
        }
    }

    private static String readPattern(EnvironmentSettings env, String name) {
        String pattern = env.string(name, ".*");
        PolicyValidation.checkPattern(pattern).ifPresent(error -> {
            throw new ConfigException(
                    name + ": '" + pattern + "' is not a regular expression: " + error.replaceAll("\\s+", " "));
        });
        return pattern;
    }

    /**
     * Builds the command that forms the cluster. If the definitions to load at startup contain users, the default user
     * is not created. If they contain vhosts, a default vhost is only created if they contain it too.
     *
     * @throws ConfigException if a value to be stored has lost bytes in decoding. Existing clusters start regardless.
     */
    public ClusterCommand.Form formCommand(@Nullable StartupDefinitions startup, Randomness randomness) {
        Set<String> defined = startup == null ? Set.of() : startup.vhostNames();
        List<VhostName> toCreate = vhosts.stream()
                .filter(vhost -> defined.isEmpty() || defined.contains(vhost.value()))
                .toList();
        boolean createsDefaultUser = startup == null || !startup.hasUsers();
        toCreate.forEach(vhost ->
                requireDecoded("LEVERET_DEFAULT_VHOST (default_vhost) or LEVERET_FURTHER_VHOSTS", vhost.value()));
        if (createsDefaultUser) {
            requireDecoded("LEVERET_DEFAULT_USER (default_user)", user);
            requireDecoded(PASSWORD + " (default_pass)", password);
            permissions.forEach(
                    pattern -> requireDecoded("LEVERET_DEFAULT_PERMISSION_* (default_permissions)", pattern));
        }
        byte[] salt = new byte[SALT_BYTES];
        randomness.fill(salt);
        byte[] clusterId = new byte[CLUSTER_ID_BYTES];
        randomness.fill(clusterId);
        BootstrapUser defaultUser = new BootstrapUser(
                new UserDefinition(new UserName(user), PasswordHash.of(password, salt), PasswordHash.SHA_256, tags),
                permissions.get(0),
                permissions.get(1),
                permissions.get(2));
        List<DefinitionChange> changes = new ArrayList<>(BootstrapDefinitions.formCommand(
                        clusterName, clusterId, toCreate, createsDefaultUser ? defaultUser : null)
                .changes());
        for (VhostName vhost : toCreate) {
            changes.addAll(vhostInitializer.initialChanges(vhost, name -> createsUser(changes, name), randomness));
        }
        return new ClusterCommand.Form(changes);
    }

    /** Whether a new cluster with these settings would have the users, vhosts and defaults of an earlier one. */
    public boolean recreates(ClusterCommand.Form earlier, Randomness randomness) {
        List<DefinitionChange> changes = formCommand(null, randomness).changes();
        return earlier.changes().stream()
                .allMatch(change -> change instanceof DefinitionChange.PutUser put
                        ? createsUser(changes, put.user().name()) && !hasOtherDefaultPassword(put.user())
                        // The global parameters are the cluster's name and id, which must not be kept.
                        : change instanceof DefinitionChange.PutGlobalParameter || changes.contains(change));
    }

    private boolean hasOtherDefaultPassword(UserDefinition stored) {
        return stored.name().value().equals(user)
                && !PasswordHash.matches(
                        stored.passwordHash(), stored.hashingAlgorithm(), password.getBytes(StandardCharsets.UTF_8));
    }

    private static void requireDecoded(String setting, String value) {
        if (UndecodedText.isIn(value)) {
            throw new ConfigException(UndecodedText.errorMessage(setting) + ", and set LANG=C.UTF-8");
        }
    }

    private static boolean createsUser(List<DefinitionChange> changes, UserName name) {
        return changes.stream()
                .anyMatch(change -> change instanceof DefinitionChange.PutUser put
                        && put.user().name().equals(name));
    }

    @Override
    public String toString() {
        return "BootstrapSettings[user=" + user + ", vhosts=" + vhosts + "]";
    }
}
