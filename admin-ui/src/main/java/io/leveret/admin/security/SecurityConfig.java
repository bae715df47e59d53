package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.InsufficientAuthenticationException;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfAuthenticationStrategy;
import org.springframework.security.web.csrf.XorCsrfTokenRequestAttributeHandler;
import org.springframework.security.web.firewall.FirewalledRequest;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;

/**
 * Configures authentication. Requests to the HTTP API have a password each (see {@code ApiAccess}); the management UI has
 * a login form and a session. The cluster checks the passwords, and the admin stores no users.
 */
@Configuration(proxyBeanMethods = false)
class SecurityConfig {
    /** Forbids inline scripts and styles, content from other sites, and framing. */
    static final String CONTENT_POLICY =
            "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'";

    @Bean
    @Order(1)
    SecurityFilterChain api(HttpSecurity http) throws Exception {
        http.securityMatcher("/api", "/api/**", "/actuator/**", "/metrics")
                .authorizeHttpRequests(all -> all.anyRequest().permitAll())
                .csrf(AbstractHttpConfigurer::disable)
                .requestCache(AbstractHttpConfigurer::disable)
                .sessionManagement(session -> session.sessionCreationPolicy(SessionCreationPolicy.STATELESS));
        return http.build();
    }

    @Bean
    @Order(2)
    SecurityFilterChain pages(
            HttpSecurity http, AuthenticationProvider byCluster, ClusterSettings cluster, BrokerQueries queries)
            throws Exception {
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
                .formLogin(form -> form.loginPage("/login").defaultSuccessUrl("/", false))
                .rememberMe(login -> login.rememberMeServices(new LoginCookie(cluster.sharedSecret(), queries)))
                .csrf(SecurityConfig::keepTokenInCookie)
                .logout(out -> out.logoutSuccessUrl("/login?out"))
                .headers(headers -> headers.contentSecurityPolicy(policy -> policy.policyDirectives(CONTENT_POLICY)));
        return http.build();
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
                return request.getRequestURI().startsWith("/api/")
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
                throw new InsufficientAuthenticationException(
                        user.name() + " has none of the tags management, policymaker, monitoring, administrator.");
            }
            return UsernamePasswordAuthenticationToken.authenticated(user, null, List.of());
        }

        @Override
        public boolean supports(Class<?> type) {
            return UsernamePasswordAuthenticationToken.class.isAssignableFrom(type);
        }
    }
}
