package io.leveret.admin.web.api;

import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import java.lang.reflect.Method;
import java.util.Objects;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Adds a Spring MVC mapping to {@link ForwardingApi} for each forwarded operation. */
@Component
class ForwardingRegistrar implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (name.equals("requestMappingHandlerMapping") && bean instanceof RequestMappingHandlerMapping mappings) {
            Operations.all().stream()
                    .filter(Operation::isForwarded)
                    .forEach(operation -> register(operation, mappings));
        }
        return bean;
    }

    private static void register(Operation<?> operation, RequestMappingHandlerMapping mappings) {
        RequestMappingInfo mapping = RequestMappingInfo.paths(ApiRequests.pattern(operation))
                .methods(RequestMethod.valueOf(operation.method()))
                .produces(MediaType.APPLICATION_JSON_VALUE)
                .options(mappings.getBuilderConfiguration())
                .build();
        Method handler = BeanUtils.findDeclaredMethodWithMinimalParameters(
                ForwardingApi.class, operation.requestType() == Void.class ? "forward" : "forwardWithBody");
        mappings.registerMapping(mapping, "forwardingApi", Objects.requireNonNull(handler));
    }
}
