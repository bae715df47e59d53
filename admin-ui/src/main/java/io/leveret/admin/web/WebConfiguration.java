package io.leveret.admin.web;

import io.leveret.admin.security.RequestBodyLimiter;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.JsonBodyResolver;
import io.leveret.admin.web.api.JsonRequestFilter;
import io.leveret.admin.web.page.FragmentInterceptor;
import io.leveret.admin.web.page.PageAccessInterceptor;
import java.util.List;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.filter.UrlHandlerFilter;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Configures paths, filters and interceptors. */
@Configuration(proxyBeanMethods = false)
class WebConfiguration {
    /** Keeps %2F in paths encoded until they are split into segments, because a vhost's name is often "/". */
    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> encodedSlashes() {
        return factory -> factory.addConnectorCustomizers(connector -> {
            connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
            connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        });
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> reasonPhrases() {
        return factory -> factory.setProtocol(ReasonPhraseProtocol.class.getName());
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> forwardedRequests(
            @Value("${LEVERET_ADMIN_TRUSTED_PROXIES:}") String proxies) {
        return factory -> factory.addEngineValves(new ForwardedHeaderValve(new TrustedProxies(proxies)));
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> headerLimit() {
        return factory -> factory.addEngineValves(new HeaderLimitValve());
    }

    /** Treats {@code /api/users/} as {@code /api/users}, for every method. */
    @Bean
    FilterRegistrationBean<UrlHandlerFilter> trailingSlashes() {
        // Restrict the filter by servlet URL pattern, which, unlike the handler's pattern, ignores the path prefix.
        FilterRegistrationBean<UrlHandlerFilter> filter = new FilterRegistrationBean<>(
                UrlHandlerFilter.trailingSlashHandler("/**").wrapRequest().build());
        filter.addUrlPatterns("/api/*");
        filter.setOrder(Ordered.HIGHEST_PRECEDENCE + 1); // after the filter of PathPrefix
        return filter;
    }

    @Bean
    FilterRegistrationBean<JsonRequestFilter> jsonRequests(RequestBodyLimiter limiter) {
        FilterRegistrationBean<JsonRequestFilter> filter = new FilterRegistrationBean<>(new JsonRequestFilter(limiter));
        filter.addUrlPatterns("/api/*");
        return filter;
    }

    @Bean
    WebMvcConfigurer access(ApiAccessInterceptor api, PageAccessInterceptor pages) {
        return new WebMvcConfigurer() {
            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                registry.addInterceptor(api).addPathPatterns("/api/**");
                registry.addInterceptor(pages).excludePathPatterns("/api/**");
                registry.addInterceptor(new FragmentInterceptor());
            }

            @Override
            public void addArgumentResolvers(List<HandlerMethodArgumentResolver> resolvers) {
                resolvers.add(new CurrentUserResolver());
                resolvers.add(new JsonBodyResolver());
            }
        };
    }
}
