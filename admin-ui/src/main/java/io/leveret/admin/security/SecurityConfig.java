package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSessionListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.InsufficientAuthenticationException;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.annotation.web.configurers.HeadersConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.AuthenticationSuccessHandler;
import org.springframework.security.web.authentication.SavedRequestAwareAuthenticationSuccessHandler;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfAuthenticationStrategy;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.csrf.XorCsrfTokenRequestAttributeHandler;
import org.springframework.security.web.firewall.FirewalledRequest;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;
import org.springframework.security.web.savedrequest.CookieRequestCache;
import org.springframework.security.web.savedrequest.RequestCache;
import org.springframework.security.web.util.UrlUtils;
import org.springframework.security.web.util.matcher.MediaTypeRequestMatcher;

/**
 * Configures authentication. Requests to the HTTP API have a password each (see {@code ApiAccess}); the management UI has
 * a login form and a session. The cluster checks the passwords, and the admin stores no users.
 */
@Configuration(proxyBeanMethods = false)
class SecurityConfig {
    /** Forbids inline scripts and styles, content from other sites, and framing. */
    static final String CONTENT_POLICY =
            "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'";

    /** A longer one would not fit into a cookie. */
    private static final int REMEMBERED_URL_MAX = 2_000;

    /** With all slashes after it, because a path that begins with two would lead to another host. */
    private static final Pattern ORIGIN = Pattern.compile("^[^/]*/*[^/]*[/\\\\]*");

    private static final int SESSIONS_MAX = 10_000;
    private static final Duration BODY_PATIENCE = Duration.ofSeconds(10);

    @Bean
    BodyMemory bodyMemory() {
        return new BodyMemory(Runtime.getRuntime().maxMemory(), BODY_PATIENCE);
    }

    @Bean
    HttpSessionListener sessionLimit() {
        return new SessionLimit(SESSIONS_MAX);
    }

    @Bean
    @Order(1)
    SecurityFilterChain api(HttpSecurity http) throws Exception {
        http.securityMatcher("/api", "/api/**", "/actuator/**", "/metrics")
                .authorizeHttpRequests(all -> all.anyRequest().permitAll())
                .csrf(AbstractHttpConfigurer::disable)
                .headers(SecurityConfig::leaveHstsToProxy)
                .requestCache(AbstractHttpConfigurer::disable)
                .sessionManagement(session -> session.sessionCreationPolicy(SessionCreationPolicy.STATELESS));
        return http.build();
    }

    @Bean
    @Order(2)
    SecurityFilterChain pages(
            HttpSecurity http,
            AuthenticationProvider byCluster,
            ClusterSettings cluster,
            BrokerQueries queries,
            BodyMemory memory)
            throws Exception {
        LoginCookie loginCookie = new LoginCookie(cluster.sharedSecret(), queries);
        http.authorizeHttpRequests(paths -> paths.requestMatchers(
                                "/login",
                                "/doc/stats.html",
                                "/cli/**",
                                "/leveret.css",
                                "/leveret.js",
                                "/icon.svg",
                                "/error")
                        .permitAll()
                        .anyRequest()
                        .authenticated())
                .authenticationProvider(byCluster)
                .addFilterBefore(new LargeForms(memory, loginCookie), CsrfFilter.class)
                // There is no session before a login, so that strangers take no memory.
                .requestCache(cache -> cache.requestCache(wantedPage()))
                .formLogin(form ->
                        form.loginPage("/login").successHandler(toWantedPage()).failureHandler(SecurityConfig::refuse))
                .rememberMe(login -> login.rememberMeServices(loginCookie))
                .csrf(SecurityConfig::keepTokenInCookie)
                .logout(out -> out.logoutSuccessUrl("/login?out"))
                .headers(SecurityConfig::leaveHstsToProxy)
                .headers(headers -> headers.contentSecurityPolicy(policy -> policy.policyDirectives(CONTENT_POLICY)));
        return http.build();
    }

    /** Remembers the page that a browser has asked for, to show it after the login. */
    private static RequestCache wantedPage() {
        CookieRequestCache cache = new CookieRequestCache();
        MediaTypeRequestMatcher isPage = new MediaTypeRequestMatcher(MediaType.TEXT_HTML);
        isPage.setIgnoredMediaTypes(Set.of(MediaType.ALL));
        cache.setRequestMatcher(request -> request.getMethod().equals("GET")
                && isPage.matches(request)
                && UrlUtils.buildFullRequestUrl(request).length() <= REMEMBERED_URL_MAX);
        return cache;
    }

    /** The remembered address has the scheme and host that the admin saw. Behind a proxy, only its path is the browser's. */
    private static AuthenticationSuccessHandler toWantedPage() {
        SavedRequestAwareAuthenticationSuccessHandler handler = new SavedRequestAwareAuthenticationSuccessHandler();
        handler.setRequestCache(wantedPage());
        handler.setRedirectStrategy((request, response, url) -> response.sendRedirect(
                url.equals("/")
                        ? request.getContextPath() + url
                        : ORIGIN.matcher(url).replaceFirst("/")));
        return handler;
    }

    /** The header binds a whole host and its subdomains for a year. So the admin sends it only over TLS of its own. */
    private static void leaveHstsToProxy(HeadersConfigurer<HttpSecurity> headers) {
        headers.httpStrictTransportSecurity(
                hsts -> hsts.requestMatcher(request -> request.getScheme().equals("https")));
    }

    private static void refuse(HttpServletRequest request, HttpServletResponse response, AuthenticationException why)
            throws IOException {
        boolean isUntagged = why instanceof InsufficientAuthenticationException;
        response.sendRedirect(request.getContextPath() + (isUntagged ? "/login?error=tags" : "/login?error"));
    }

    /** One admin may show a form, and another one receive it. So the token of forms is not in the session. */
    private static void keepTokenInCookie(CsrfConfigurer<HttpSecurity> csrf) {
        CookieCsrfTokenRepository tokens = new CookieCsrfTokenRepository();
        tokens.setCookieName("leveret-form");
        tokens.setCookieCustomizer(cookie -> cookie.sameSite("Lax"));
        XorCsrfTokenRequestAttributeHandler handler = new XorCsrfTokenRequestAttributeHandler();
        // This makes the token at once. In the middle of a long page it would be too late for a cookie.
        handler.setCsrfRequestAttributeName(null);
        CsrfAuthenticationStrategy renewal = new CsrfAuthenticationStrategy(tokens);
        csrf.csrfTokenRepository(tokens)
                .csrfTokenRequestHandler(handler)
                .sessionAuthenticationStrategy((login, request, response) -> {
                    // Forms that are open stay valid when another admin continues the login.
                    if (!(login instanceof RememberMeAuthenticationToken)) {
                        renewal.onAuthentication(login, request, response);
                    }
                });
    }

    @Bean
    AuthenticationProvider byCluster(BrokerQueries queries) {
        return new ClusterLogin(queries);
    }

    /** Accepts any encoded character in paths of the HTTP API, because names of objects may contain all of them. */
    @Bean
    HttpFirewall firewall() {
        StrictHttpFirewall strict = new StrictHttpFirewall();
        strict.setAllowUrlEncodedSlash(true);
        strict.setAllowUrlEncodedDoubleSlash(true);
        strict.setAllowUrlEncodedPercent(true);
        strict.setAllowUrlEncodedPeriod(true);
        strict.setAllowBackSlash(true);
        strict.setAllowSemicolon(true);
        return new HttpFirewall() {
            @Override
            public FirewalledRequest getFirewalledRequest(HttpServletRequest request) {
                return RequestPaths.of(request).startsWith("/api/")
                        ? new UncheckedRequest(request)
                        : strict.getFirewalledRequest(request);
            }

            @Override
            public HttpServletResponse getFirewalledResponse(HttpServletResponse response) {
                return strict.getFirewalledResponse(response);
            }
        };
    }

    private static final class UncheckedRequest extends FirewalledRequest {
        UncheckedRequest(HttpServletRequest request) {
            super(request);
        }

        @Override
        public void reset() {
            // The request was not modified.
        }
    }

    /** Lets the cluster check a password. */
    private record ClusterLogin(BrokerQueries queries) implements AuthenticationProvider {
        @Override
        public Authentication authenticate(Authentication given) throws AuthenticationException {
            String peer =
                    given.getDetails() instanceof WebAuthenticationDetails details ? details.getRemoteAddress() : "";
            Credentials credentials = new Credentials(given.getName(), String.valueOf(given.getCredentials()), peer);
            AuthenticatedUser answer = queries.authenticate(credentials)
                    .orElseThrow(() -> new BadCredentialsException("The user name or the password is wrong."));
            SignedInUser user = SignedInUser.of(answer);
            if (!user.has(Tag.MANAGEMENT)) {
                throw new InsufficientAuthenticationException("The user has no tag for the management UI.");
            }
            return UsernamePasswordAuthenticationToken.authenticated(user, null, List.of());
        }

        @Override
        public boolean supports(Class<?> type) {
            return UsernamePasswordAuthenticationToken.class.isAssignableFrom(type);
        }
    }
}
