package io.leveret.admin.web.api;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.LoginKind;
import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.security.PublicEndpoint;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Authenticates every HTTP API request, and checks the user's tags and vhost access. A denied request gets 401, and a
 * cross-site change 403. Runs after handler selection, as clients expect 404 and 405 even without credentials.
 */
@Component
public class ApiAccessInterceptor implements HandlerInterceptor {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";
    private static final String REALM = "realm=\"RabbitMQ Management\"";

    private final BrokerQueries queries;
    private final LoginSettings settings;

    public ApiAccessInterceptor(BrokerQueries queries, LoginSettings settings) {
        this.settings = settings;
        this.queries = queries;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (!(handler instanceof HandlerMethod method)
                || method.hasMethodAnnotation(PublicEndpoint.class)
                || HttpMethod.OPTIONS.matches(request.getMethod())) {
            return true;
        }
        Call<?> call = ApiRequests.call(request);
        Tag required = call.operation().tag();
        if (required == null) {
            return true;
        }
        String vhost = call.variables().get("vhost");
        CrossSiteGuard.rejectCrossSiteChange(request);
        String header = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (header == null) {
            response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
            response.setHeader(HttpHeaders.WWW_AUTHENTICATE, defaultScheme() + REALM);
            return false;
        }
        // Unlike RabbitMQ, ignores X-Vhost, which would extend a tag for one vhost to cluster-wide resources.
        SignedInUser user = authenticate(header, request.getRemoteAddr(), vhost);
        SecurityContextHolder.getContext()
                .setAuthentication(UsernamePasswordAuthenticationToken.authenticated(user, null, List.of()));
        checkTags(user, required);
        checkVhost(user, required, vhost);
        SelectorGuard.checkQuery(request);
        if (!call.operation().isReadOnly() && call.operation().requestType() == Void.class) {
            SelectorGuard.checkFields(request, JsonBodyResolver.readUnexpected(request));
        }
        return true;
    }

    private SignedInUser authenticate(String header, String peer, @Nullable String vhost) {
        Optional<AuthenticatedUser> user = Optional.empty();
        boolean isBearer = hasScheme(header, BEARER);
        if (isBearer) {
            user = queries.authenticate(
                    LoginKind.TOKEN,
                    parseToken(header.substring(BEARER.length()).strip(), peer).inVhost(vhost));
        } else if (hasScheme(header, BASIC)) {
            if (!settings.hasBasicAuth()) {
                throw denied("HTTP access denied: basic auth disabled");
            }
            user = queries.authenticate(
                    LoginKind.PASSWORD,
                    parseBasic(header.substring(BASIC.length()).strip(), peer).inVhost(vhost));
        }
        String challenge = (isBearer ? BEARER : defaultScheme()) + REALM;
        return SignedInUser.of(
                user.orElseThrow(() -> new ApiException(401, "not_authorized", "Login failed")
                        .withHeader(HttpHeaders.WWW_AUTHENTICATE, challenge)),
                queries);
    }

    private String defaultScheme() {
        return settings.hasBasicAuth() ? BASIC : BEARER;
    }

    private static boolean hasScheme(String header, String scheme) {
        return header.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private static Credentials parseToken(String token, String peer) {
        if (token.length() > Credentials.SECRET_BYTES_MAX) {
            throw ApiException.badRequest("the token exceeds the limit of " + Credentials.SECRET_BYTES_MAX + " bytes");
        }
        return new Credentials("", token, peer);
    }

    private static Credentials parseBasic(String encoded, String peer) {
        try {
            String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            int colon = pair.indexOf(':');
            if (colon >= 0) {
                return new Credentials(pair.substring(0, colon), pair.substring(colon + 1), peer);
            }
        } catch (IllegalArgumentException e) {
            // Invalid base64 is reported below, like a missing colon.
        }
        throw new ApiException(400, "bad_request", "invalid Authorization header (expected base64 of name:password)");
    }

    private static void checkTags(SignedInUser user, Tag required) {
        if (!user.has(Tag.MANAGEMENT)) {
            throw denied("Not management user");
        }
        if (user.has(required)) {
            return;
        }
        throw denied(
                switch (required) {
                    case ADMINISTRATOR -> "Not administrator user";
                    case MONITORING -> "Not monitor user";
                    case POLICYMAKER, MANAGEMENT -> "User not authorised to access object";
                });
    }

    private static void checkVhost(SignedInUser user, Tag required, @Nullable String vhost) {
        if (vhost != null && !user.maySee(vhost)) {
            boolean isPolicy = required == Tag.POLICYMAKER;
            throw denied(
                    isPolicy ? "User not authorised to access object" : "User not authorised to access virtual host");
        }
    }

    /** Creates a 401 error with the given reason. */
    public static ApiException denied(String reason) {
        return new ApiException(401, "not_authorised", reason);
    }
}
