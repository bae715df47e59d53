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
                                call -> call.tell(SaltedHash.of(password(call, 0), new SecureRandom())))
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
                                Option.value("--user", "<username>", "The user (default: guest)"),
                                Option.flag("--global", "Lists the limits of all users")),
                Verb.of("list_users", Group.USERS, "List user names and tags", UserVerbs::list),
                Verb.of("set_user_limits", Group.USERS, "Sets user limits", UserVerbs::setLimits)
                        .withArguments("<username> <definition>"),
                Verb.of("set_user_tags", Group.USERS, "Sets user tags", UserVerbs::setTags)
                        .withArguments("<username> <tag> [...]", 1, Verb.ANY_NUMBER));
    }

    private static String path(Invocation call) {
        return PercentEncoding.path("users", call.argument(0));
    }

    private static @Nullable JsonNode user(Invocation call) {
        NodeResponse answer = call.client().ask("GET", path(call), null);
        return answer.isMissing() ? null : ControlClient.accepted(answer).body();
    }

    private static JsonNode existing(Invocation call, @Nullable JsonNode user) {
        if (user == null) {
            throw CtlException.error(CtlException.NO_USER, "User \"" + call.argument(0) + "\" does not exist");
        }
        return user;
    }

    /** The password: this argument, or a line from standard input. */
    private static String password(Invocation call, int index) {
        if (call.arguments().size() > index) {
            return call.argument(index);
        }
        call.say("Password: ");
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, "Password is not provided via argument or stdin");
        }
    }

    private static void add(Invocation call) {
        if (call.argument(0).isEmpty()) {
            throw UsageException.badArgument("user cannot be an empty string");
        }
        JsonNode user = user(call);
        call.say("Adding user \"" + call.argument(0) + "\" ...");
        if (user != null) {
            throw CtlException.error(CtlException.SOFTWARE, "User \"" + call.argument(0) + "\" already exists");
        }
        String password = password(call, 1);
        ObjectNode body = call.has("pre-hashed-password")
                ? ValueFormatter.NODES.objectNode().put("password_hash", password)
                : withPassword(password);
        put(call, body.set("tags", ValueFormatter.NODES.arrayNode()));
        call.say("Done. Don't forget to grant the user permissions to some virtual hosts! See '" + call.program()
                + " help set_permissions' to learn more.");
    }

    private static ObjectNode withPassword(String password) {
        ObjectNode body = ValueFormatter.NODES.objectNode();
        // An empty hash means that the user cannot log in with a password.
        return password.isEmpty() ? body.put("password_hash", "") : body.put("password", password);
    }

    private static void put(Invocation call, JsonNode body) {
        ControlClient.accepted(call.client().ask("PUT", path(call), body));
    }

    private static void authenticate(Invocation call) {
        call.client().get("/node");
        String user = call.argument(0);
        call.say("Authenticating user \"" + user + "\" ...");
        if (authenticated(call, user, password(call, 1)) == null) {
            throw CtlException.error(
                    CtlException.DATA,
                    "Error: failed to authenticate user \"" + user + "\"\nuser '" + user + "' - invalid credentials");
        }
        if (call.isJson()) {
            call.tell("Success");
        }
        call.conclude("Success");
    }

    /** The user, or null for wrong credentials. If the node cannot tell, as under the login throttle, the command fails. */
    static @Nullable JsonNode authenticated(Invocation call, String user, String password) {
        NodeResponse answer =
                call.client().ask("POST", "/authenticate?by=operator&with=password", credentials(user, password));
        return answer.status() == 401 ? null : ControlClient.accepted(answer).body();
    }

    /** The login counts as one from the node's own host. */
    static ObjectNode credentials(String user, String password) {
        return ValueFormatter.NODES
                .objectNode()
                .put("username", user)
                .put("password", password)
                .put("peer_host", "127.0.0.1");
    }

    private static void changePassword(Invocation call) {
        JsonNode user = user(call);
        call.say("Changing password for user \"" + call.argument(0) + "\" ...");
        put(
                call,
                withPassword(password(call, 1)).set("tags", existing(call, user).path("tags")));
    }

    private static void clearPassword(Invocation call) {
        JsonNode user = user(call);
        call.say("Clearing password for user \"" + call.argument(0) + "\" ...");
        put(call, withPassword("").set("tags", existing(call, user).path("tags")));
    }

    private static void setTags(Invocation call) {
        JsonNode user = user(call);
        List<String> tags = call.arguments().subList(1, call.arguments().size());
        call.say("Setting tags for user \"" + call.argument(0) + "\" to [" + String.join(", ", tags) + "] ...");
        ObjectNode body = ValueFormatter.NODES.objectNode();
        body.set("password_hash", existing(call, user).path("password_hash"));
        body.set("hashing_algorithm", existing(call, user).path("hashing_algorithm"));
        body.set("tags", ValueFormatter.of(tags));
        put(call, body);
    }

    private static void delete(Invocation call) {
        call.client().get("/node");
        call.say("Deleting user \"" + call.argument(0) + "\" ...");
        call.client()
                .ask("DELETE", path(call), null)
                .found(CtlException.error(CtlException.NO_USER, "User \"" + call.argument(0) + "\" does not exist"));
    }

    private static void list(Invocation call) {
        JsonNode users = call.client().get("/users");
        call.say("Listing users ...");
        Listing listing = new Listing(call, List.of("user", "tags"));
        users.forEach(user -> listing.add(Map.of("user", user.path("name"), "tags", user.path("tags"))));
        listing.printStream();
    }

    private static void listLimits(Invocation call) {
        if (call.has("global")) {
            JsonNode limits = call.client().get("/user-limits");
            call.say("Listing limits for all users ...");
            Listing listing = new Listing(call, List.of("user", "limits"));
            limits.forEach(each -> listing.add(Map.of(
                    "user",
                    each.path("user"),
                    "limits",
                    ValueFormatter.of(ValueFormatter.sortedJson(each.path("value"))))));
            listing.printList();
            return;
        }
        String user = call.options().getOrDefault("user", "guest");
        NodeResponse answer = call.client().ask("GET", PercentEncoding.path("user-limits", user), null);
        call.say("Listing limits for user \"" + user + "\" ...");
        JsonNode first = answer.found(noSuchUser(user)).path(0);
        call.print(first.has("value") ? ValueFormatter.sortedJson(first.path("value")) : "{}");
    }

    static CtlException noSuchUser(String user) {
        return CtlException.error(CtlException.UNAVAILABLE, "{:no_such_user, \"" + user + "\"}");
    }

    private static void setLimits(Invocation call) {
        call.client().get("/node");
        call.say("Setting user limits to \"" + call.argument(1) + "\" for user \"" + call.argument(0) + "\" ...");
        JsonNode limits = PolicyVerbs.parsed(call.argument(1));
        List<String> known = List.of("max-connections", "max-channels");
        limits.properties().stream()
                .filter(entry -> !known.contains(entry.getKey()))
                .findFirst()
                .ifPresent(entry -> {
                    throw CtlException.error(
                            CtlException.UNAVAILABLE,
                            "Unrecognised terms [{<<\"" + entry.getKey() + "\">>," + entry.getValue()
                                    + "}] in user-limits");
                });
        if (user(call) == null) {
            throw noSuchUser(call.argument(0));
        }
        limits.properties().forEach(entry -> {
            ObjectNode body = ValueFormatter.NODES.objectNode().set("value", entry.getValue());
            NodeResponse answer = call.client()
                    .ask("PUT", PercentEncoding.path("user-limits", call.argument(0), entry.getKey()), body);
            ControlClient.accepted(answer);
        });
    }

    private static void clearLimits(Invocation call) {
        call.client().get("/node");
        String user = call.argument(0);
        boolean isAll = call.argument(1).equals("all");
        call.say("Clearing " + (isAll ? "all limits" : "\"" + call.argument(1) + "\" limit") + " for user \"" + user
                + "\" ...");
        for (String limit : isAll ? List.of("max-connections", "max-channels") : List.of(call.argument(1))) {
            call.client()
                    .ask("DELETE", PercentEncoding.path("user-limits", user, limit), null)
                    .requireGone();
        }
    }
}
