package io.leveret.admin.web.page;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.ModelAndView;

/** Renders only a single element of a page if the {@code Leveret-Fragment} request header contains the element's id. */
public final class FragmentInterceptor implements HandlerInterceptor {
    static final String HEADER = "Leveret-Fragment";

    private static final String LAYOUT = "fragments/layout";
    /** Ids of the elements that are defined in the shared layout template. */
    private static final Set<String> LAYOUT_FRAGMENTS = Set.of("health", "alarm-line", "passive-line");

    private static final Pattern ID = Pattern.compile("[a-z-]{1,40}");

    /** Whether the script made the request, to update a page that is already open. */
    public static boolean isFromScript(HttpServletRequest request) {
        return request.getHeader(HEADER) != null;
    }

    /** Whether the response includes the top-level element with this id. */
    public static boolean isRendered(HttpServletRequest request, String id) {
        String fragment = request.getHeader(HEADER);
        return fragment == null || !ID.matcher(fragment).matches() || fragment.equals(id) || fragment.equals("main");
    }

    @Override
    public void postHandle(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable ModelAndView page) {
        String fragment = request.getHeader(HEADER);
        if (page == null || fragment == null || !ID.matcher(fragment).matches()) {
            return;
        }
        String view = page.getViewName();
        if (view != null && !view.startsWith("redirect:") && !view.contains("::")) {
            page.setViewName((LAYOUT_FRAGMENTS.contains(fragment) ? LAYOUT : view) + " :: #" + fragment);
        }
    }
}
