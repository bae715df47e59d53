package io.leveret.admin.web;

import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;
import org.thymeleaf.dialect.AbstractDialect;
import org.thymeleaf.dialect.IPostProcessorDialect;
import org.thymeleaf.engine.AbstractTemplateHandler;
import org.thymeleaf.model.ICloseElementTag;
import org.thymeleaf.model.IOpenElementTag;
import org.thymeleaf.model.IText;
import org.thymeleaf.postprocessor.IPostProcessor;
import org.thymeleaf.postprocessor.PostProcessor;
import org.thymeleaf.templatemode.TemplateMode;

/**
 * Keeps right-to-left text in names and messages from reordering the words around it. Many sentences are built in Java,
 * so this works on the rendered text of every page. Each run of such text, and each directional control, is wrapped in a
 * {@code bdi} element, which leaves copied text unchanged. Not thread-safe: Thymeleaf creates one per page.
 */
public final class BidiIsolationHandler extends AbstractTemplateHandler {
    private static final String CONTROL = "[\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]";

    /** The right-to-left mark, and the blocks that Unicode reserves for right-to-left scripts. */
    private static final String RTL =
            "[\\x{200f}\\x{590}-\\x{8ff}\\x{fb1d}-\\x{fdff}\\x{fe70}-\\x{fefc}\\x{10800}-\\x{10fff}\\x{1e800}-\\x{1efff}]";

    private static final char FIRST_RTL_CHAR = 0x590;
    private static final Pattern CONTROLS = Pattern.compile(CONTROL);

    /** A run ends before the next word of the UI, or the separator between two of its phrases. */
    private static final Pattern RTL_RUNS = Pattern.compile(RTL + "(?:[^a-zA-Z·→\\n]*" + RTL + ")?");

    /** Elements whose text a form submits. */
    private static final Set<String> FIELDS = Set.of("textarea", "option");

    /** Elements that cannot contain HTML. */
    private static final Set<String> PLAIN_ELEMENTS = Set.of("title", "svg");

    private int fieldDepth;
    private int plainDepth;
    private int isolatedDepth;

    @Override
    public void handleOpenElement(IOpenElementTag tag) {
        trackDepth(tag.getElementCompleteName(), 1);
        String tooltip = tag.getAttributeValue("title");
        super.handleOpenElement(
                tooltip == null || isLeftToRight(tooltip)
                        ? tag
                        : getContext().getModelFactory().setAttribute(tag, "title", replaceControls(tooltip)));
    }

    @Override
    public void handleCloseElement(ICloseElementTag tag) {
        trackDepth(tag.getElementCompleteName(), -1);
        super.handleCloseElement(tag);
    }

    @Override
    public void handleText(IText text) {
        String html = text.getText();
        super.handleText(
                fieldDepth > 0 || isLeftToRight(html)
                        ? text
                        : getContext()
                                .getModelFactory()
                                .createText(plainDepth > 0 ? replaceControls(html) : isolate(html)));
    }

    private void trackDepth(String element, int change) {
        fieldDepth += FIELDS.contains(element) ? change : 0;
        plainDepth += PLAIN_ELEMENTS.contains(element) ? change : 0;
        isolatedDepth += element.equals("bdi") ? change : 0;
    }

    private String isolate(String html) {
        String runs = isolatedDepth > 0 ? html : RTL_RUNS.matcher(html).replaceAll("<bdi>$0</bdi>");
        return CONTROLS.matcher(runs).replaceAll("<bdi class=\"control\">$0</bdi>");
    }

    private static String replaceControls(String text) {
        return CONTROLS.matcher(text).replaceAll("⇄");
    }

    /** A fast check that spares most text the regular expressions. */
    private static boolean isLeftToRight(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= FIRST_RTL_CHAR) {
                return false;
            }
        }
        return true;
    }

    /** Spring Boot adds every dialect bean to the template engine. */
    @Component
    static final class Dialect extends AbstractDialect implements IPostProcessorDialect {
        Dialect() {
            super("bidi isolation");
        }

        @Override
        public int getDialectPostProcessorPrecedence() {
            return 1;
        }

        @Override
        public Set<IPostProcessor> getPostProcessors() {
            return Set.of(new PostProcessor(TemplateMode.HTML, BidiIsolationHandler.class, 1));
        }
    }
}
