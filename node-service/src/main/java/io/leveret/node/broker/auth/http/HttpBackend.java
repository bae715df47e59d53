package io.leveret.node.broker.auth.http;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.BackendUnavailableException;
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
 * Asks an HTTP service with RabbitMQ's four requests. A response that neither allows nor refuses counts as an outage. No
 * reason quotes a response, because it may echo the password. Any thread. Bound: {@value #OPEN_MAX} open requests.
 */
public final class HttpBackend implements AuthBackend {
    static final int OPEN_MAX = 32;
    static final int BODY_BYTES_MAX = 16 << 10;

    private static final Set<Integer> SUCCESS = Set.of(200, 201);
    /** A client's name or password can cause these, so they must be throttled, and must not look like an outage. */
    private static final Set<Integer> LOGIN_REFUSED = Set.of(400, 401, 403, 414, 431);
    /** A proxy answers so for a service that is down. */
    private static final Set<Integer> DOWN = Set.of(502, 503, 504);

    private static final Pattern ALLOW_WITH_TAGS = Pattern.compile("(?s)allow(\\s.*)?");
    private static final Pattern DENY = Pattern.compile("(?s)deny(\\s.*)?");

    private final HttpSettings settings;
    private final LongSupplier currentTimeMillis;
    private final WebClient client;
    private final BackendWorkers workers = new BackendWorkers(HTTP, "auth-http", OPEN_MAX);

    public HttpBackend(HttpSettings settings, LongSupplier currentTimeMillis) {
        this.settings = settings;
        this.currentTimeMillis = currentTimeMillis;
        this.client = new WebClient(
                HTTP,
                settings.tls().forRequests(settings.tlsVersions()),
                settings.connectTimeout(),
                settings.requestTimeout(),
                BODY_BYTES_MAX);
    }

    @Override
    public String name() {
        return HTTP;
    }

    @Override
    public CompletionStage<LoginResult> authenticate(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(user, password, true, notes);
    }

    /** As in RabbitMQ, a service that only authorizes gives no tags. */
    @Override
    public CompletionStage<LoginResult> authorize(String user, byte @Nullable [] password, Consumer<String> notes) {
        return logIn(user, password, false, notes);
    }

    private CompletionStage<LoginResult> logIn(
            String user, byte @Nullable [] password, boolean hasTags, Consumer<String> notes) {
        if (user.isEmpty() || !ShortString.fits(user)) {
            return CompletableFuture.completedFuture(
                    new LoginResult.Refused("the user name is empty, or longer than 255 bytes"));
        }
        Form form = new Form("username", user);
        if (password != null) {
            form.add("password", password);
        }
        return request(settings.user(), form).thenApply(response -> {
            if (LOGIN_REFUSED.contains(response.status())) {
                return new LoginResult.Refused(settings.user() + " answered HTTP " + response.status());
            }
            String answer = answer(settings.user(), response);
            if (DENY.matcher(answer).matches()) {
                return new LoginResult.Refused(settings.user() + " answered deny");
            } else if (!ALLOW_WITH_TAGS.matcher(answer).matches()) {
                throw invalid(settings.user(), answer);
            }
            notes.accept(settings.user() + " answered allow");
            List<String> tags = hasTags ? tags(answer, notes) : List.of();
            return new LoginResult.Accepted(new Account(new UserName(user), tags, Account.NEVER, List.of()));
        });
    }

    /** In RabbitMQ a line break is part of the last tag, which then gives no rights. */
    private static List<String> tags(String answer, Consumer<String> notes) {
        if (answer.contains("\n")) {
            notes.accept("the response has a line break, so the tag next to it does not count");
        }
        return Stream.of(answer.split(" +"))
                .skip(1)
                .filter(each -> each.chars().noneMatch(Character::isISOControl))
                .distinct()
                .toList();
    }

    @Override
    public Authorizer rights(Account account) {
        return new Authorizer() {
            @Override
            public @Nullable Boolean known(AccessCheck question) {
                return null;
            }

            @Override
            public CompletionStage<Boolean> ask(AccessCheck question, Consumer<String> notes) {
                return allows(account, question, notes);
            }
        };
    }

    private CompletionStage<Boolean> allows(Account account, AccessCheck question, Consumer<String> notes) {
        WebAddress address = switch (question.kind()) {
            case VHOST -> settings.vhost();
            case QUEUE, EXCHANGE -> settings.resource();
            case TOPIC -> settings.topic();
        };
        return request(address, form(account, question)).thenApply(response -> {
            String answer = answer(address, response);
            boolean isAllowed = answer.equals("allow");
            if (!isAllowed && !DENY.matcher(answer).matches()) {
                throw invalid(address, answer);
            }
            notes.accept(address + " answered " + (isAllowed ? "allow" : "deny"));
            return isAllowed;
        });
    }

    private static Form form(Account account, AccessCheck question) {
        String user = account.name().value();
        String vhost = question.vhost().value();
        Form form = new Form("username", user).add("vhost", vhost);
        if (question.kind() == AccessCheck.Kind.VHOST) {
            form.add("ip", question.peerHost());
        } else {
            form.add("resource", question.kind().word())
                    .add("name", question.name())
                    .add("permission", question.permission().word());
        }
        form.add("tags", String.join(" ", account.tags()));
        if (question.kind() == AccessCheck.Kind.TOPIC) {
            form.add("routing_key", question.routingKey())
                    .add("variable_map.username", user)
                    .add("variable_map.vhost", vhost);
        }
        return form;
    }

    /** The parameters are there but empty, because many services log an error for a missing one. */
    @Override
    public CompletionStage<Void> probe() {
        return request(settings.user(), new Form("username", "").add("password", ""))
                .thenAccept(response -> {
                    if (DOWN.contains(response.status())) {
                        throw failed(settings.user(), response);
                    }
                });
    }

    private CompletionStage<Response> request(WebAddress address, Form form) {
        long queuedAtMillis = currentTimeMillis.getAsLong();
        return workers.supply(() -> {
            // Nobody waits for the answer any more, and a slow service must get through its backlog.
            if (currentTimeMillis.getAsLong() - queuedAtMillis > timeout().toMillis()) {
                throw new BackendUnavailableException(
                        HTTP, "the request to " + address + " timed out behind " + OPEN_MAX + " open ones");
            }
            return settings.isPost() ? client.post(address, form.encoded()) : client.get(address, form.encoded());
        });
    }

    /** In lower case, and without the spaces around it. */
    private static String answer(WebAddress address, Response response) {
        if (!SUCCESS.contains(response.status())) {
            throw failed(address, response);
        }
        return response.body().toLowerCase(Locale.ROOT).replaceAll("^ +|(?<! ) +\\z", "");
    }

    private static BackendUnavailableException failed(WebAddress address, Response response) {
        return new BackendUnavailableException(HTTP, "HTTP " + response.status() + " from " + address);
    }

    private static BackendUnavailableException invalid(WebAddress address, String answer) {
        return new BackendUnavailableException(
                HTTP,
                address + " answered neither allow nor deny"
                        + (answer.strip().equals("allow") ? ": remove the line break from its response" : ""));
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

    /** The parameters of a request. */
    private static final class Form {
        private final StringBuilder encoded = new StringBuilder();

        Form(String name, String value) {
            add(name, value);
        }

        Form add(String name, String value) {
            return add(name, value.getBytes(StandardCharsets.UTF_8));
        }

        /** A password need not be UTF-8, and this character set keeps each byte. */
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
