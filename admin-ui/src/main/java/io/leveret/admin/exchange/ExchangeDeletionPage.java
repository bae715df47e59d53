package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.FragmentInterceptor;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.control.BindingPage;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.ExchangeView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Deletes an exchange after a confirmation page that lists the effects, and the bindings to be deleted with it. */
@Page
class ExchangeDeletionPage {
    private static final String PATH = "/exchange/delete";
    private static final int MAX_DISPLAYED_BINDINGS = 20;

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ExchangeDeletionPage(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    static String link(String vhost, String name) {
        return PATH + "?in=" + PercentEncoding.encode(vhost) + "&name=" + PercentEncoding.encode(name);
    }

    @GetMapping(PATH)
    String showConfirmation(
            @RequestParam String in,
            @RequestParam String name,
            @ModelAttribute("frame") PageFrame frame,
            Model model,
            HttpServletRequest request) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        ExchangeView exchange = queries.get(ExchangeOperations.GET.at(in, name));
        Bindings bindings = bindings(in, name);
        model.addAttribute("one", exchange);
        model.addAttribute("back", Paths.exchange(in, name));
        model.addAttribute("bindings", bindings.first());
        model.addAttribute("count", bindings.size());
        model.addAttribute("lost", Formats.count(bindings.size(), "binding"));
        model.addAttribute("publishers", publishers(exchange));
        // The background refresh updates only the frame, so it needs no preview.
        model.addAttribute(
                "effects",
                FragmentInterceptor.isFromScript(request) ? EffectList.unknown("Reload the page.") : effects(in, name));
        return "exchange/delete";
    }

    /** Deletes the exchange, unless it has more bindings ({@code seen}) or effects ({@code agreed}) than were shown. */
    @PostMapping(PATH)
    String delete(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam(defaultValue = "0") int seen,
            @RequestParam(defaultValue = "") String agreed,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        try {
            int count = bindings(in, name).size();
            if (count > seen) {
                flash.addFlashAttribute("refused", "Bindings were added in the meantime. Review them first.");
                return "redirect:" + link(in, name);
            }
            if (!agreed.isEmpty() && !effects(in, name).isCoveredBy(agreed)) {
                flash.addFlashAttribute("refused", "The effects have changed since you were asked. Review them again.");
                return "redirect:" + link(in, name);
            }
            commands.apply(ExchangeOperations.DELETE.at(in, name).withFlag("if-unused", count == 0));
            flash.addFlashAttribute(
                    "done",
                    "Exchange " + Formats.qualified(name, in) + " is deleted, with " + Formats.count(count, "binding")
                            + ".");
            flash.addFlashAttribute("doneLink", Paths.history("exchange", in, name));
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:/exchanges";
    }

    private EffectList effects(String vhost, String name) {
        return EffectList.ofDeletion(queries, DeletionOperations.EXCHANGE.at(vhost, name));
    }

    private static String publishers(ExchangeView exchange) {
        List<ExchangeView.Incoming> channels = exchange.incoming();
        return channels == null || channels.isEmpty()
                ? ""
                : Formats.count(channels.size(), "open channel") + " published to it.";
    }

    /** The total number of bindings from and to an exchange, and the first few for display. */
    private record Bindings(int size, List<BindingView> first) {}

    private Bindings bindings(String vhost, String name) {
        BindingPage outgoing = queries.get(ExchangeOperations.BINDINGS_PAGE
                .at(vhost, name)
                .with("page", "1")
                .with("text", ""));
        // A binding from the exchange to itself appears in both lists.
        List<BindingView> incoming = queries.get(ExchangeOperations.BINDINGS_TO.at(vhost, name)).stream()
                .filter(binding -> !binding.source().equals(name))
                .toList();
        return new Bindings(
                outgoing.total() + incoming.size(),
                Stream.concat(outgoing.bindings().stream(), incoming.stream())
                        .limit(MAX_DISPLAYED_BINDINGS)
                        .toList());
    }
}
