package io.leveret.admin.web;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.thymeleaf.TemplateEngine;
import org.thymeleaf.context.IExpressionContext;
import org.thymeleaf.context.IWebContext;
import org.thymeleaf.dialect.AbstractDialect;
import org.thymeleaf.dialect.IPostProcessorDialect;
import org.thymeleaf.engine.AbstractTemplateHandler;
import org.thymeleaf.linkbuilder.StandardLinkBuilder;
import org.thymeleaf.model.IOpenElementTag;
import org.thymeleaf.model.IProcessableElementTag;
import org.thymeleaf.model.IStandaloneElementTag;
import org.thymeleaf.postprocessor.IPostProcessor;
import org.thymeleaf.postprocessor.PostProcessor;
import org.thymeleaf.templatemode.TemplateMode;

/** Prepends the path prefix to each link as a page is rendered, so that templates can use root-relative links. */
public final class LinkPrefixHandler extends AbstractTemplateHandler {
    private static final List<String> LINK_ATTRIBUTES = List.of("href", "src", "action", "formaction");

    static void addTo(TemplateEngine engine) {
        engine.addDialect(new Dialect());
        // Otherwise links of the form @{/path} would get the prefix twice.
        engine.setLinkBuilder(new StandardLinkBuilder() {
            @Override
            protected String computeContextPath(IExpressionContext context, String base, Map<String, Object> params) {
                return "";
            }
        });
    }

    @Override
    public void handleOpenElement(IOpenElementTag tag) {
        super.handleOpenElement(addPrefix(tag));
    }

    @Override
    public void handleStandaloneElement(IStandaloneElementTag tag) {
        super.handleStandaloneElement(addPrefix(tag));
    }

    private <T extends IProcessableElementTag> T addPrefix(T tag) {
        String prefix = getContext() instanceof IWebContext web
                ? web.getExchange().getRequest().getApplicationPath()
                : "";
        if (prefix == null || prefix.isEmpty()) {
            return tag;
        }
        T result = tag;
        for (String name : LINK_ATTRIBUTES) {
            String link = tag.getAttributeValue(name);
            if (link != null && link.startsWith("/")) {
                result = getContext().getModelFactory().setAttribute(result, name, prefix + link);
            }
        }
        return result;
    }

    private static final class Dialect extends AbstractDialect implements IPostProcessorDialect {
        Dialect() {
            super("prefixed links");
        }

        @Override
        public int getDialectPostProcessorPrecedence() {
            return 0;
        }

        @Override
        public Set<IPostProcessor> getPostProcessors() {
            return Set.of(new PostProcessor(TemplateMode.HTML, LinkPrefixHandler.class, 0));
        }
    }
}
