package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterSettings;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSessionListener;
import java.io.IOException;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.authentication.InsufficientAuthenticationException;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.annotation.web.configurers.HeadersConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfAuthenticationStrategy;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.csrf.XorCsrfTokenRequestAttributeHandler;
import org.springframework.security.web.firewall.FirewalledRequest;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;

/**
 * Configures authentication: a password or token per API request (see {@code ApiAccessInterceptor}), and a login form
 * or single sign-on for the UI. The cluster checks all credentials, so no users are stored here.
 */
@Configuration(proxyBeanMethods = false)
class SecurityConfig {
    /** Forbids inline scripts and styles, content from other sites, and framing. */
    static final String CSP_HEADER = "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'";

    private static final int MAX_SESSIONS = 10_000;
    private static final Duration BODY_MEMORY_TIMEOUT = Duration.ofSeconds(10);

    @Bean
    RequestBodyLimiter bodyMemory() {
        return new RequestBodyLimiter(Runtime.getRuntime().maxMemory(), BODY_MEMORY_TIMEOUT);
    }

    @Bean
    HttpSessionListener sessionLimit() {
        return new SessionLimiter(MAX_SESSIONS);
    }

    @Bean
    LoginCookie loginCookie(ClusterSettings cluster, BrokerQueries queries) {
        return new LoginCookie(cluster.sharedSecret(), queries);
    }

    @Bean
    @Order(1)
    SecurityFilterChain api(HttpSecurity http) throws Exception {
        http.securityMatcher("/api", "/api/**", "/actuator/**", "/metrics")
                .authorizeHttpRequests(requests -> requests.anyRequest().permitAll())
                .csrf(AbstractHttpConfigurer::disable)
                .headers(SecurityConfig::configureHsts)
                .requestCache(AbstractHttpConfigurer::disable)
                .sessionManagement(session -> session.sessionCreationPolicy(SessionCreationPolicy.STATELESS));
        return http.build();
    }

    @Bean
    @Order(2)
    SecurityFilterChain pages(
            HttpSecurity http,
            LoginStore store,
            LoginCookie loginCookie,
            LoginFailureCookie failures,
            LogoutRedirectHandler logoutHandler,
            RequestBodyLimiter bodyLimiter)
            throws Exception {
        http.authorizeHttpRequests(paths -> paths.requestMatchers(
                                "/login",
                                RequestPaths.SSO_START,
                                RequestPaths.SSO_CALLBACK,
                                "/doc/stats.html",
                                "/cli/**",
                                "/leveret.css",
                                "/leveret.js",
                                "/icon.svg",
                                "/error")
                        .permitAll()
                        .anyRequest()
                        .authenticated())
                .securityContext(context -> context.securityContextRepository(store))
                .addFilterBefore(new LargeFormFilter(bodyLimiter, loginCookie), CsrfFilter.class)
                // Create no session before login, so that anonymous requests use no memory.
                .requestCache(cache -> cache.requestCache(SavedRequestCookie.CACHE))
                .formLogin(form -> form.loginPage("/login")
                        .successHandler((request, response, login) -> SavedRequestCookie.redirect(request, response))
                        .failureHandler(
                                (request, response, error) -> onLoginFailure(request, response, error, failures)))
                .rememberMe(login -> login.rememberMeServices(loginCookie))
                .csrf(SecurityConfig::storeCsrfTokenInCookie)
                .logout(logout -> logout.logoutSuccessHandler(logoutHandler))
                .headers(SecurityConfig::configureHsts)
                .headers(headers -> headers.contentSecurityPolicy(policy -> policy.policyDirectives(CSP_HEADER)));
        return http.build();
    }

    /** Sends HSTS only if this server terminates TLS itself, as it forces HTTPS on all subdomains for a year. */
    private static void configureHsts(HeadersConfigurer<HttpSecurity> headers) {
        headers.httpStrictTransportSecurity(
                hsts -> hsts.requestMatcher(request -> request.getScheme().equals("https")));
    }

    private static void onLoginFailure(
            HttpServletRequest request,
            HttpServletResponse response,
            AuthenticationException error,
            LoginFailureCookie failures)
            throws IOException {
        if (error instanceof LoginFailedException) {
            failures.redirect(String.valueOf(error.getMessage()), request, response);
            return;
        }
        boolean lacksTag = error instanceof InsufficientAuthenticationException;
        response.sendRedirect(request.getContextPath() + (lacksTag ? "/login?error=tags" : "/login?error"));
    }

    /** Stores the CSRF token in a cookie, not the session, because a form may be posted to another instance. */
    private static void storeCsrfTokenInCookie(CsrfConfigurer<HttpSecurity> csrf) {
        CookieCsrfTokenRepository tokens = new CookieCsrfTokenRepository();
        tokens.setCookieName("leveret-form");
        tokens.setCookieCustomizer(cookie -> cookie.sameSite("Lax"));
        XorCsrfTokenRequestAttributeHandler handler = new XorCsrfTokenRequestAttributeHandler();
        // Generate the token eagerly. In the middle of a long page it would be too late to set a cookie.
        handler.setCsrfRequestAttributeName(null);
        CsrfAuthenticationStrategy renewal = new CsrfAuthenticationStrategy(tokens);
        csrf.csrfTokenRepository(tokens)
                .csrfTokenRequestHandler(handler)
                .sessionAuthenticationStrategy((login, request, response) -> {
                    // Keep the CSRF token on a remember-me login, so that open forms remain valid.
                    if (!(login instanceof RememberMeAuthenticationToken)) {
                        renewal.onAuthentication(login, request, response);
                    }
                });
    }

    /** Allows any encoded character in HTTP API paths, because object names may contain any character. */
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
}
