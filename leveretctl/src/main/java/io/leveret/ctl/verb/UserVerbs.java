package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.SaltedHash;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for users, passwords, tags and limits. */
final class UserVerbs {

    private UserVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "add_user",
                                Group.USERS,
                                "Creates a new user in the internal database. This user will have no"
                                        + " permissions for any virtual hosts by default",
                                UserVerbs::add)
                        .withArguments("<username> [<password>]", 1, 2)
                        .withOptions(
                                Option.flag("--pre-hashed-password", "The password is a hash from 'hash_password'")),
                Verb.of(
                                "hash_password",
                                Group.USERS,
                                "Hashes a password, for a definitions file. Needs no node",
                                invocation -> invocation.printResult(
                                        SaltedHash.of(readPassword(invocation, 0), new SecureRandom())))
                        .withArguments("[<password>]", 0, 1),
                Verb.of(
                                "authenticate_user",
                                Group.USERS,
                                "Attempts to authenticate a user. Exits with a non-zero code if authentication fails",
                                UserVerbs::authenticate)
                        .withArguments("<username> [<password>]", 1, 2),
                Verb.of("change_password", Group.USERS, "Changes the user password", UserVerbs::changePassword)
                        .withArguments("<username> [<password>]", 1, 2),
                Verb.of(
                                "clear_password",
                                Group.USERS,
                                "Clears (resets) password and disables password login for a user",
                                UserVerbs::clearPassword)
                        .withArguments("<username>"),
                Verb.of(
                                "clear_user_limits",
                                Group.USERS,
                                "Clears user connection/channel limits",
                                UserVerbs::clearLimits)
                        .withArguments("<username> <limit_type | all>"),
                Verb.of("delete_user", Group.USERS, "Removes a user from the internal database", UserVerbs::delete)
                        .withArguments("<username>"),
                Verb.of("list_user_limits", Group.USERS, "Displays configured user limits", UserVerbs::listLimits)
                        .withOptions(
                                Option.withValue("--user", "<username>", "The user (default: guest)"),
                                Option.flag("--global", "Lists the limits of all users")),
                Verb.of("list_users", Group.USERS, "List user names and tags", UserVerbs::list),
                Verb.of("set_user_limits", Group.USERS, "Sets user limits", UserVerbs::setLimits)
                        .withArguments("<username> <definition>"),
                Verb.of("set_user_tags", Group.USERS, "Sets user tags", UserVerbs::setTags)
                        .withArguments("<username> <tag> [...]", 1, Verb.ANY_NUMBER));
    }

    private static String path(Invocation invocation) {
        return PercentEncoding.path("users", invocation.argument(0));
    }

    private static @Nullable JsonNode fetchUser(Invocation invocation) {
        NodeResponse response = invocation.request("GET", path(invocation), null);
        return response.isMissing() ? null : ControlClient.requireOk(response).body();
    }

    private static JsonNode requireExisting(Invocation invocation, @Nullable JsonNode user) {
        if (user == null) {
            throw CtlException.error(CtlException.NO_USER, "User \"" + invocation.argument(0) + "\" does not exist");
        }
        return user;
    }

    /** Returns the password from the given argument, or reads it from standard input if that is absent. */
    private static String readPassword(Invocation invocation, int index) {
        if (invocation.arguments().size() > index) {
            return invocation.argument(index);
        }
        invocation.printInfo("Password: ");
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, "Password is not provided via argument or stdin");
        }
    }

    private static void add(Invocation invocation) {
        if (invocation.argument(0).isEmpty()) {
            throw UsageException.badArgument("user cannot be an empty string");
        }
        JsonNode user = fetchUser(invocation);
        invocation.printInfo("Adding user \"" + invocation.argument(0) + "\" ...");
        if (user != null) {
            throw CtlException.error(CtlException.SOFTWARE, "User \"" + invocation.argument(0) + "\" already exists");
        }
        String password = readPassword(invocation, 1);
        ObjectNode body = invocation.has("pre-hashed-password")
                ? ValueFormatter.newObject().put("password_hash", password)
                : passwordBody(password);
        putUser(invocation, body.set("tags", ValueFormatter.NODE_FACTORY.arrayNode()));
        invocation.printInfo("Done. Don't forget to grant the user permissions to some virtual hosts! See '"
                + invocation.program() + " help set_permissions' to learn more.");
    }

    private static ObjectNode passwordBody(String password) {
        ObjectNode body = ValueFormatter.newObject();
        // An empty hash means that the user cannot log in with a password.
        return password.isEmpty() ? body.put("password_hash", "") : body.put("password", password);
    }

    private static void putUser(Invocation invocation, JsonNode body) {
        invocation.call("PUT", path(invocation), body);
    }

    private static void authenticate(Invocation invocation) {
        invocation.client().get("/node");
        String user = invocation.argument(0);
        invocation.printInfo("Authenticating user \"" + user + "\" ...");
        if (verifyCredentials(invocation, user, readPassword(invocation, 1)) == null) {
            throw CtlException.error(
                    CtlException.DATA_ERROR,
                    "Error: failed to authenticate user \"" + user + "\"\nuser '" + user + "' - invalid credentials");
        }
        if (invocation.isJson()) {
            invocation.printResult("Success");
        }
        invocation.printOutcome("Success");
    }

    /** Returns the user, or null for wrong credentials. Throws if they cannot be verified, e.g. when throttled. */
    static @Nullable JsonNode verifyCredentials(Invocation invocation, String user, String password) {
        NodeResponse response =
                invocation.request("POST", "/authenticate?by=operator&with=password", credentials(user, password));
        return response.status() == 401
                ? null
                : ControlClient.requireOk(response).body();
    }

    /** Builds the body of an authentication request, which is treated as a login from localhost. */
    static ObjectNode credentials(String user, String password) {
        return ValueFormatter.newObject()
                .put("username", user)
                .put("password", password)
                .put("peer_host", "127.0.0.1");
    }

    private static void changePassword(Invocation invocation) {
        JsonNode user = fetchUser(invocation);
        invocation.printInfo("Changing password for user \"" + invocation.argument(0) + "\" ...");
        putUser(
                invocation,
                passwordBody(readPassword(invocation, 1))
                        .set("tags", requireExisting(invocation, user).path("tags")));
    }

    private static void clearPassword(Invocation invocation) {
        JsonNode user = fetchUser(invocation);
        invocation.printInfo("Clearing password for user \"" + invocation.argument(0) + "\" ...");
        putUser(
                invocation,
                passwordBody("").set("tags", requireExisting(invocation, user).path("tags")));
    }

    private static void setTags(Invocation invocation) {
        JsonNode user = fetchUser(invocation);
        List<String> tags =
                invocation.arguments().subList(1, invocation.arguments().size());
        invocation.printInfo(
                "Setting tags for user \"" + invocation.argument(0) + "\" to [" + String.join(", ", tags) + "] ...");
        ObjectNode body = ValueFormatter.newObject();
        body.set("password_hash", requireExisting(invocation, user).path("password_hash"));
        body.set("hashing_algorithm", requireExisting(invocation, user).path("hashing_algorithm"));
        body.set("tags", ValueFormatter.toNode(tags));
        putUser(invocation, body);
    }

    private static void delete(Invocation invocation) {
        invocation.announce("Deleting user \"" + invocation.argument(0) + "\" ...");
        invocation
                .request("DELETE", path(invocation), null)
                .bodyOrThrow(CtlException.error(
                        CtlException.NO_USER, "User \"" + invocation.argument(0) + "\" does not exist"));
    }

    private static void list(Invocation invocation) {
        JsonNode users = invocation.client().get("/users");
        invocation.printInfo("Listing users ...");
        Listing listing = new Listing(invocation, List.of("user", "tags"));
        users.forEach(user -> listing.add(Map.of("user", user.path("name"), "tags", user.path("tags"))));
        listing.printStream();
    }

    private static void listLimits(Invocation invocation) {
        if (invocation.has("global")) {
            JsonNode limits = invocation.client().get("/user-limits");
            invocation.printInfo("Listing limits for all users ...");
            Listing listing = new Listing(invocation, List.of("user", "limits"));
            limits.forEach(listing::addWithJsonValue);
            listing.printList();
            return;
        }
        String user = invocation.options().getOrDefault("user", "guest");
        NodeResponse response = invocation.request("GET", PercentEncoding.path("user-limits", user), null);
        invocation.printInfo("Listing limits for user \"" + user + "\" ...");
        JsonNode first = response.bodyOrThrow(noSuchUser(user)).path(0);
        invocation.print(first.has("value") ? ValueFormatter.sortedJson(first.path("value")) : "{}");
    }

    static CtlException noSuchUser(String user) {
        return CtlException.error(CtlException.UNAVAILABLE, "{:no_such_user, \"" + user + "\"}");
    }

    private static void setLimits(Invocation invocation) {
        invocation.announce("Setting user limits to \"" + invocation.argument(1) + "\" for user \""
                + invocation.argument(0) + "\" ...");
        JsonNode limits = PolicyVerbs.parseJson(invocation.argument(1));
        List<String> supportedLimits = List.of("max-connections", "max-channels");
        limits.properties().stream()
                .filter(entry -> !supportedLimits.contains(entry.getKey()))
                .findFirst()
                .ifPresent(entry -> {
                    throw CtlException.error(
                            CtlException.UNAVAILABLE,
                            "Unrecognised terms [{<<\"" + entry.getKey() + "\">>," + entry.getValue()
                                    + "}] in user-limits");
                });
        if (fetchUser(invocation) == null) {
            throw noSuchUser(invocation.argument(0));
        }
        limits.properties().forEach(entry -> {
            ObjectNode body = ValueFormatter.newObject().set("value", entry.getValue());
            NodeResponse response = invocation.request(
                    "PUT", PercentEncoding.path("user-limits", invocation.argument(0), entry.getKey()), body);
            ControlClient.requireOk(response);
        });
    }

    private static void clearLimits(Invocation invocation) {
        invocation.client().get("/node");
        String user = invocation.argument(0);
        boolean clearsAll = invocation.argument(1).equals("all");
        invocation.printInfo("Clearing " + (clearsAll ? "all limits" : "\"" + invocation.argument(1) + "\" limit")
                + " for user \"" + user + "\" ...");
        for (String limit : clearsAll ? List.of("max-connections", "max-channels") : List.of(invocation.argument(1))) {
            invocation
                    .request("DELETE", PercentEncoding.path("user-limits", user, limit), null)
                    .requireOkOrMissing();
        }
    }
}
