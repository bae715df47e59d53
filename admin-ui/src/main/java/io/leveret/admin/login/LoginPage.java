package io.leveret.admin.login;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.security.LoginFailureCookie;
import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.security.PublicEndpoint;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.view.NodeView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the login form. An unknown user and a wrong password get the same message, to prevent user enumeration. */
@Controller
class LoginPage {
    private final BrokerQueries queries;
    private final LoginSettings settings;
    private final LoginFailureCookie failures;

    LoginPage(BrokerQueries queries, LoginSettings settings, LoginFailureCookie failures) {
        this.settings = settings;
        this.failures = failures;
        this.queries = queries;
    }

    @GetMapping("/login")
    @PublicEndpoint
    String login(
            @RequestParam(required = false) @Nullable String error,
            Model model,
            HttpServletRequest request,
            HttpServletResponse response) {
        if ("reason".equals(error)) {
            failures.take(request, response).ifPresent(reason -> model.addAttribute("failure", reason));
        } else if (error != null) {
            model.addAttribute("failure", errorMessage(error));
        }
        model.addAttribute("hasForm", settings.hasPasswordForm());
        model.addAttribute("hasSso", settings.sso() != null);
        try {
            model.addAttribute(
                    "cluster", queries.get(ClusterOperations.GET_NAME.at()).name());
            long running = queries.get(NodeOperations.LIST.at()).stream()
                    .filter(NodeView::isRunning)
                    .count();
            model.addAttribute("nodes", Formats.count(running, "node") + " running");
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            model.addAttribute("unreachable", "The cluster cannot be reached now: " + e.getMessage());
        }
        return "login";
    }

    private static String errorMessage(String error) {
        return error.equals("tags")
                ? "This user has none of the tags management, policymaker, monitoring, administrator."
                        + " An administrator can set one under Admin > Users."
                : "The user name or the password is wrong.";
    }
}
