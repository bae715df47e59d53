package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.web.chart.CurrentValues;
import io.leveret.admin.web.chart.ObjectCharts;
import io.leveret.admin.web.form.FormMessage;
import io.leveret.admin.web.form.FormPairs;
import io.leveret.admin.web.form.InvalidFormFieldException;
import io.leveret.admin.web.form.SubmittedForm;
import io.leveret.admin.web.page.ClientLink;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.FragmentInterceptor;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.OutcomePanel;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.PageQuery;
import io.leveret.admin.web.page.SilenceRow;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.control.BindingPage;
import io.leveret.model.control.PublishRequest;
import io.leveret.model.control.RouteRequest;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.ExchangeView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.RouteExplanation;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;
import tools.jackson.databind.JsonNode;

/** Serves the detail page of an exchange, with its publishers, bindings and actions. */
@Page
class ExchangePage {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ExchangePage(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** A binding, with a link to the page of its other end. */
    public record BindingRow(BindingView binding, String link) {
        static BindingRow to(BindingView binding) {
            return new BindingRow(
                    binding,
                    binding.destinationType().equals(BindingView.TO_EXCHANGE)
                            ? Paths.exchange(binding.vhost(), binding.destination())
                            : Paths.queue(binding.vhost(), binding.destination()));
        }

        static BindingRow from(BindingView binding) {
            return new BindingRow(binding, Paths.exchange(binding.vhost(), binding.source()));
        }
    }

    /** A channel that publishes to the exchange. */
    public record PublisherRow(ExchangeView.Incoming by) {
        public ClientLink link() {
            return ClientLink.of(by.channel());
        }

        public String messages() {
            return Formats.number(by.stats().total(MessageStats.Counter.PUBLISH));
        }
    }

    @GetMapping("/exchanges/{vhost}/{name}")
    String exchange(
            @PathVariable String vhost,
            @PathVariable String name,
            @ModelAttribute("frame") PageFrame frame,
            HttpServletRequest request,
            Model model) {
        return page(vhost, name, frame, request, model);
    }

    /** Serves the exchange page by query parameter, for exchange names that cannot appear in a URL path. */
    @GetMapping("/exchange")
    String exchangeByQuery(
            @RequestParam String vhost,
            @RequestParam String name,
            @ModelAttribute("frame") PageFrame frame,
            HttpServletRequest request,
            Model model) {
        return page(vhost, name, frame, request, model);
    }

    private String page(String vhost, String name, PageFrame frame, HttpServletRequest request, Model model) {
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        ExchangeView exchange = queries.get(ExchangeOperations.GET.at(vhost, name));
        model.addAttribute("row", new ExchangePages.ExchangeRow(exchange));
        model.addAttribute("one", exchange);
        model.addAttribute("outcomes", OutcomePanel.ofExchange(queries, vhost, name));
        model.addAttribute("silences", SilenceRow.of(queries, "exchange", vhost, exchange.name()));
        List<ExchangeView.Incoming> senders = exchange.incoming();
        model.addAttribute(
                "incoming",
                senders == null
                        ? List.of()
                        : senders.stream().map(PublisherRow::new).toList());
        model.addAttribute("from", outgoingBindings(vhost, name, frame.query()));
        model.addAttribute(
                "to",
                queries.get(ExchangeOperations.BINDINGS_TO.at(vhost, name)).stream()
                        .map(BindingRow::from)
                        .toList());
        model.addAttribute(
                "past",
                ObjectCharts.of(
                        queries,
                        frame,
                        MetricHistoryView.Kind.EXCHANGE,
                        vhost,
                        exchange.name(),
                        CurrentValues.of(exchange)));
        String key = request.getParameter("explain");
        if (key != null && !FragmentInterceptor.isFromScript(request)) {
            explain(vhost, name, SubmittedForm.of("explain", Map.of("routing_key", key)), model::addAttribute)
                    .addTo(model);
        }
        return "exchange/page";
    }

    private TableList<BindingRow> outgoingBindings(String vhost, String exchange, PageQuery query) {
        BindingPage page = queries.get(ExchangeOperations.BINDINGS_PAGE
                .at(vhost, exchange)
                .with("page", String.valueOf(TableList.parseInt(query.value("page"), 1)))
                .with("text", query.value("bound")));
        return TableList.ofPage(
                page.bindings().stream().map(BindingRow::to).toList(),
                page.total(),
                page.matching(),
                page.page(),
                BindingPage.SIZE,
                query.parameters());
    }

    @PostMapping("/exchange")
    String submit(
            @RequestParam("in") String vhost,
            @RequestParam String name,
            @RequestParam("do") String what,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        SubmittedForm form = SubmittedForm.of(what, fields);
        form.saveTo(flash);
        try {
            switch (what) {
                case "bind" -> bind(vhost, name, fields, flash);
                case "unbind" -> unbind(vhost, name, fields, flash);
                case "publish" -> publish(vhost, name, fields, flash);
                case "explain" ->
                    explain(vhost, name, form, flash::addFlashAttribute).saveTo(flash);
                default -> flash.addFlashAttribute("refused", "There is no action “" + what + "”.");
            }
        } catch (InvalidFormFieldException e) {
            form.withError(e).saveTo(flash);
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:" + Paths.exchange(vhost, name);
    }

    private static String targetKind(Map<String, String> fields) {
        return "exchange".equals(fields.get("kind")) ? "e" : "q";
    }

    private void bind(String vhost, String name, Map<String, String> fields, RedirectAttributes flash) {
        String destination = fields.getOrDefault("destination", "");
        BindingDeclaration declaration =
                new BindingDeclaration(fields.getOrDefault("routing_key", ""), FormPairs.of(fields, "arguments"));
        commands.apply(BindingOperations.BIND
                .at(vhost, name, targetKind(fields), destination)
                .withBody(declaration));
        flash.addFlashAttribute("done", "Bound to " + destination + ".");
    }

    private void unbind(String vhost, String name, Map<String, String> fields, RedirectAttributes flash) {
        String destination = fields.getOrDefault("destination", "");
        String kind = targetKind(fields);
        String key = fields.getOrDefault("key", "~");
        EffectList effects =
                EffectList.ofDeletion(queries, DeletionOperations.BINDING.at(vhost, name, kind, destination, key));
        Confirmation.of(
                        "Unbind “" + destination + "” from “" + name + "”?",
                        effects,
                        "Unbind",
                        Paths.exchange(vhost, name))
                .requireConfirmed(fields);
        commands.apply(BindingOperations.UNBIND.at(vhost, name, kind, destination, key));
        flash.addFlashAttribute("done", "Unbound from " + destination + ".");
    }

    /** Passes the explanation to {@code attributes}, and returns the form, with any error. */
    private SubmittedForm explain(
            String vhost, String name, SubmittedForm form, BiConsumer<String, Object> attributes) {
        PublishRequest message = FormMessage.of(form.fields(), form.value("routing_key"));
        String topic = form.value("mqtt_topic");
        RouteRequest request = topic.isEmpty()
                ? new RouteRequest(message.routingKey(), message.properties())
                : new RouteRequest(
                        message.routingKey().isEmpty() ? null : message.routingKey(), message.properties(), topic);
        try {
            RouteExplanation explanation =
                    queries.get(ExchangeOperations.EXPLAIN_ROUTE.at(vhost, name).withBody(request));
            attributes.accept("route", RoutePanel.of(vhost, explanation));
        } catch (BrokerRefusedException e) {
            return form.withError(e);
        } catch (BrokerUnavailableException e) {
            attributes.accept("refused", String.valueOf(e.getMessage()));
        }
        return form;
    }

    private void publish(String vhost, String name, Map<String, String> fields, RedirectAttributes flash) {
        PublishRequest message = FormMessage.of(fields, fields.getOrDefault("routing_key", ""));
        CommandResponse response =
                commands.apply(ExchangeOperations.PUBLISH.at(vhost, name).withBody(message));
        JsonNode outcome = Json.parse(response.body());
        if (!outcome.path("routed").asBoolean(false)) {
            flash.addFlashAttribute("refused", "The message was routed to no queue.");
        } else if (outcome.path("confirmed").asBoolean(true)) {
            flash.addFlashAttribute("done", "Published and confirmed by every queue that got the message.");
        } else {
            flash.addFlashAttribute("unfinished", "A queue did not confirm the message. The queue may have it or not.");
        }
    }
}
