package io.leveret.admin.web;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.regex.Pattern;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.valves.rewrite.RewriteValve;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.thymeleaf.TemplateEngine;

/** Serves the UI and API under a path prefix, which is configured or taken from the X-Forwarded-Prefix header. */
@Configuration(proxyBeanMethods = false)
public class PathPrefix {
    /** Matches a valid prefix, which needs no escaping in URLs or HTML. */
    public static final Pattern VALID_PREFIX = Pattern.compile("(/[\\w~-][\\w.~-]{0,63}){1,8}");

    @Bean
    static BeanPostProcessor prefixedLinks() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof TemplateEngine engine) {
                    LinkPrefixHandler.addTo(engine);
                }
                return bean;
            }
        };
    }

    /**
     * Redirects the root to the prefix, as RabbitMQ does. Also serves health checks without the prefix, because
     * container probes do not include it.
     */
    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> outsideThePrefix(
            @Value("${server.servlet.context-path:}") String prefix) {
        return factory -> {
            if (!prefix.isEmpty()) {
                factory.addEngineValves(new RewriteRulesValve("""
                        RewriteRule ^/$ %1$s/ [R=301,L]
                        RewriteRule ^(/actuator/health[/a-z]*)$ %1$s$1 [L]
                        """.formatted(prefix)));
            }
        };
    }

    /** Sets the rules at startup, because Tomcat accepts them only once the valve has started. */
    private static final class RewriteRulesValve extends RewriteValve {
        private final String rules;

        RewriteRulesValve(String rules) {
            this.rules = rules;
        }

        @Override
        @SuppressWarnings("IllegalCatch") // setConfiguration declares Exception
        protected void startInternal() throws LifecycleException {
            super.startInternal();
            try {
                setConfiguration(rules);
            } catch (Exception e) {
                throw new LifecycleException(e);
            }
        }
    }

    /**
     * Creates a filter for X-Forwarded-Prefix. Spring's ForwardedHeaderFilter is not used, because it also trusts
     * X-Forwarded-For, with which anyone could pose as a client on localhost.
     */
    @Bean
    FilterRegistrationBean<Filter> forwardedPrefix() {
        FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>((request, response, chain) -> {
            HttpServletRequest http = (HttpServletRequest) request;
            String prefix = String.valueOf(http.getHeader("X-Forwarded-Prefix")).replaceFirst("/$", "");
            // A proxy may send the header even though it leaves the configured prefix in the path.
            boolean wasStripped = VALID_PREFIX.matcher(prefix).matches()
                    && http.getContextPath().isEmpty();
            chain.doFilter(wasStripped ? new PrefixedRequest(http, prefix) : request, response);
        });
        filter.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ERROR);
        filter.setOrder(Ordered.HIGHEST_PRECEDENCE);
        return filter;
    }

    /** Restores the prefix that the proxy stripped from the request. */
    private static final class PrefixedRequest extends HttpServletRequestWrapper {
        private final String prefix;

        PrefixedRequest(HttpServletRequest request, String prefix) {
            super(request);
            this.prefix = prefix;
        }

        @Override
        public String getContextPath() {
            return prefix;
        }

        @Override
        public String getRequestURI() {
            return prefix + super.getRequestURI();
        }

        @Override
        @SuppressWarnings("JdkObsolete") // required by the interface
        public StringBuffer getRequestURL() {
            StringBuffer url = super.getRequestURL();
            return url.insert(url.length() - super.getRequestURI().length(), prefix);
        }
    }
}
