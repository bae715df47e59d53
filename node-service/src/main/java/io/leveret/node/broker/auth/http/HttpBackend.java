package io.leveret.node.broker.auth.http;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.LoginRequest;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.httpclient.BackendWorkers;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.broker.auth.httpclient.WebClient;
import io.leveret.node.broker.auth.httpclient.WebClient.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes through an HTTP service, with the same requests as RabbitMQ's plugin. A response that is
 * neither allow nor deny counts as an outage. Error messages never quote a response, because it may echo the password.
 * Thread-safe. At most {@value #MAX_IN_FLIGHT} requests are in flight.
 */
public final class HttpBackend implements AuthBackend {
    static final int MAX_IN_FLIGHT = 32;
    static final int MAX_BODY_BYTES = 16 << 10;

    private static final Set<Integer> SUCCESS_STATUSES = Set.of(200, 201);
    /** HTTP statuses that a bad user name or password can cause. They count as failed logins, not as outages. */
    private static final Set<Integer> LOGIN_REFUSED_STATUSES = Set.of(400, 401, 403, 414, 431);
    /** Statuses that a proxy returns when the service behind it is down. */
    private static final Set<Integer> OUTAGE_STATUSES = Set.of(502, 503, 504);

    private static final Pattern ALLOW_WITH_TAGS = Pattern.compile("(?s)allow(\\s.*)?");
    private static final Pattern DENY = Pattern.compile("(?s)deny(\\s.*)?");

    private final HttpSettings settings;
    private final LongSupplier currentTimeMillis;
    private final WebClient client;
    private final BackendWorkers workers = new BackendWorkers(HTTP, "auth-http", MAX_IN_FLIGHT);

    public HttpBackend(HttpSettings settings, LongSupplier currentTimeMillis) {
        this.settings = settings;
        this.currentTimeMillis = currentTimeMillis;
        this.client = new WebClient(
                HTTP,
                settings.tls().requestConfigurer(settings.tlsVersions()),
                settings.connectTimeout(),
                settings.requestTimeout(),
                MAX_BODY_BYTES);
    }

    @Override
    public String name() {
        return HTTP;
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(new LoginRequest(user, password, null, true), notes);
    }

    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(new LoginRequest(user, password, null, false), notes);
    }

    @Override
    public CompletionStage<LoginResult> logIn(LoginRequest login, Consumer<String> notes) {
        String user = login.user();
        byte[] password = login.password();
        VhostName vhost = login.vhost();
        if (user.isEmpty() || !ShortString.fits(user)) {
            return CompletableFuture.completedFuture(
                    new LoginResult.Refused("the user name is empty, or longer than 255 bytes"));
        }
        Form form = new Form("username", user);
        if (password != null) {
            form.add("password", password);
        }
        if (vhost != null) {
            form.add("vhost", vhost.value());
        }
        if (!login.clientId().isEmpty()) {
            form.add("client_id", login.clientId());
        }
        return send(settings.user(), form).thenApply(response -> {
            if (LOGIN_REFUSED_STATUSES.contains(response.status())) {
                return new LoginResult.Refused(settings.user() + " returned HTTP " + response.status());
            }
            String body = normalizedBody(settings.user(), response);
            if (DENY.matcher(body).matches()) {
                return new LoginResult.Refused(settings.user() + " returned deny");
            } else if (!ALLOW_WITH_TAGS.matcher(body).matches()) {
                throw invalidResponse(settings.user(), body);
            }
            notes.accept(settings.user() + " returned allow");
            // As in RabbitMQ, a service that is only used for authorization grants no tags.
            List<String> tags = login.isAuthentication() ? parseTags(body, notes) : List.of();
            return new LoginResult.Accepted(new Account(new UserName(user), tags, Account.NEVER, List.of()));
        });
    }

    /** Parses the tags. As in RabbitMQ, a trailing line break belongs to the last tag, which then grants nothing. */
    private static List<String> parseTags(String body, Consumer<String> notes) {
        if (body.contains("\n")) {
            notes.accept("the response has a line break, so the tag next to it does not count");
        }
        return Stream.of(body.split(" +"))
                .skip(1)
                .filter(tag -> tag.chars().noneMatch(Character::isISOControl))
                .distinct()
                .toList();
    }

    @Override
    public Authorizer authorizerFor(Account account) {
        return new Authorizer() {
            @Override
            public @Nullable Boolean checkLocally(AccessCheck check) {
                return null;
            }

            @Override
            public CompletionStage<Boolean> checkRemotely(AccessCheck check, Consumer<String> notes) {
                return checkAccess(account, check, notes);
            }
        };
    }

    private CompletionStage<Boolean> checkAccess(Account account, AccessCheck check, Consumer<String> notes) {
        WebAddress address = switch (check.kind()) {
            case VHOST -> settings.vhost();
            case QUEUE, EXCHANGE -> settings.resource();
            case TOPIC -> settings.topic();
        };
        return send(address, buildForm(account, check)).thenApply(response -> {
            String body = normalizedBody(address, response);
            boolean isAllowed = body.equals("allow");
            if (!isAllowed && !DENY.matcher(body).matches()) {
                throw invalidResponse(address, body);
            }
            notes.accept(address + " returned " + (isAllowed ? "allow" : "deny"));
            return isAllowed;
        });
    }

    private static Form buildForm(Account account, AccessCheck check) {
        String user = account.name().value();
        String vhost = check.vhost().value();
        Form form = new Form("username", user).add("vhost", vhost);
        if (check.kind() == AccessCheck.Kind.VHOST) {
            form.add("ip", check.peerHost());
        } else {
            form.add("resource", check.kind().lowerCaseName())
                    .add("name", check.name())
                    .add("permission", check.permission().lowerCaseName());
        }
        form.add("tags", String.join(" ", account.tags()));
        if (check.kind() == AccessCheck.Kind.TOPIC) {
            form.add("routing_key", check.routingKey())
                    .add("variable_map.username", user)
                    .add("variable_map.vhost", vhost);
        }
        if (!check.clientId().isEmpty()) {
            form.add(check.kind() == AccessCheck.Kind.TOPIC ? "variable_map.client_id" : "client_id", check.clientId());
        }
        return form;
    }

    /** Probes with an empty user name and password, because many services log an error if these are omitted. */
    @Override
    public CompletionStage<Void> probe() {
        return send(settings.user(), new Form("username", "").add("password", ""))
                .thenAccept(response -> {
                    if (OUTAGE_STATUSES.contains(response.status())) {
                        throw statusError(settings.user(), response);
                    }
                });
    }

    private CompletionStage<Response> send(WebAddress address, Form form) {
        long queuedAtMillis = currentTimeMillis.getAsLong();
        return workers.supply(() -> {
            // The caller has already timed out. Skipping the request helps a slow service to clear its backlog.
            if (currentTimeMillis.getAsLong() - queuedAtMillis > timeout().toMillis()) {
                throw new BackendUnavailableException(
                        HTTP, "the request to " + address + " timed out behind " + MAX_IN_FLIGHT + " open ones");
            }
            return settings.isPost() ? client.post(address, form.encoded()) : client.get(address, form.encoded());
        });
    }

    /** Returns the body of a successful response, in lower case and without surrounding spaces. */
    private static String normalizedBody(WebAddress address, Response response) {
        if (!SUCCESS_STATUSES.contains(response.status())) {
            throw statusError(address, response);
        }
        return response.body().toLowerCase(Locale.ROOT).replaceAll("^ +|(?<! ) +\\z", "");
    }

    private static BackendUnavailableException statusError(WebAddress address, Response response) {
        return new BackendUnavailableException(HTTP, "HTTP " + response.status() + " from " + address);
    }

    private static BackendUnavailableException invalidResponse(WebAddress address, String body) {
        return new BackendUnavailableException(
                HTTP,
                address + " returned neither allow nor deny"
                        + (body.strip().equals("allow") ? ": remove the line break from its response" : ""));
    }

    @Override
    public Duration timeout() {
        return settings.connectTimeout().plus(settings.requestTimeout());
    }

    @Override
    public boolean usesPeerHost() {
        return true;
    }

    @Override
    public void close() {
        workers.close();
    }

    /** Builds the URL-encoded parameters of a request. */
    private static final class Form {
        private final StringBuilder encoded = new StringBuilder();

        Form(String name, String value) {
            add(name, value);
        }

        Form add(String name, String value) {
            return add(name, LosslessUtf8.encode(value));
        }

        /** Adds a binary value. A password need not be valid UTF-8, so Latin-1 is used to preserve every byte. */
        Form add(String name, byte[] value) {
            encoded.append(encoded.isEmpty() ? "" : "&")
                    .append(name)
                    .append('=')
                    .append(URLEncoder.encode(
                            new String(value, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1));
            return this;
        }

        String encoded() {
            return encoded.toString();
        }
    }
}
