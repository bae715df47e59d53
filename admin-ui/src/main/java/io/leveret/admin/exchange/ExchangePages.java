package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.form.InvalidFormFieldException;
import io.leveret.admin.web.form.SubmittedForm;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.control.ExchangeDeclaration;
import io.leveret.model.view.ExchangeView;
import io.leveret.model.view.MessageStats;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the exchange list page. */
@Page
class ExchangePages {
    private static final TableList.Columns<ExchangeRow> COLUMNS = new TableList.Columns<>(
            Map.of(
                    "name",
                    Comparator.comparing(ExchangeRow::name)
                            .thenComparing(row -> row.exchange().vhost()),
                    "type",
                    Comparator.comparing((ExchangeRow row) -> row.exchange().type())
                            .thenComparing(ExchangeRow::name),
                    "in",
                    byRate(MessageStats.Counter.PUBLISH_IN),
                    "out",
                    byRate(MessageStats.Counter.PUBLISH_OUT)),
            "name",
            (row, text, parameters) -> text.test(row.name()));

    private static final List<ColumnSelection.Column> AVAILABLE_COLUMNS = List.of(
            ColumnSelection.visibleByDefault("vhost", "Virtual host"),
            ColumnSelection.visibleByDefault("type", "Type"),
            ColumnSelection.visibleByDefault("features", "Features"),
            ColumnSelection.visibleByDefault("in", "In /s"),
            ColumnSelection.visibleByDefault("out", "Out /s"));

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ExchangePages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** A row of the exchange list. */
    public record ExchangeRow(ExchangeView exchange) {
        public String name() {
            return exchange.name();
        }

        public String shownName() {
            return Formats.exchange(exchange.name());
        }

        public String link() {
            return Paths.exchange(exchange.vhost(), exchange.name());
        }

        public String deleteLink() {
            return ExchangeDeletionPage.link(exchange.vhost(), exchange.name());
        }

        public String policyLink(String policy) {
            return Paths.editPolicy("policies", exchange.vhost(), policy);
        }

        /** Lists what distinguishes the exchange from a plain durable one. */
        public String features() {
            return Stream.of(
                            exchange.isDurable() ? "" : "transient",
                            exchange.isAutoDelete() ? "auto-delete" : "",
                            exchange.isInternal() ? "internal" : "",
                            exchange.arguments().containsKey("alternate-exchange") ? "alternate exchange" : "",
                            exchange.policy() == null ? "" : "policy " + String.join(" + ", exchange.policies()))
                    .filter(feature -> !feature.isEmpty())
                    .collect(Collectors.joining(" · "));
        }

        public String incomingTotal() {
            return total(MessageStats.Counter.PUBLISH_IN);
        }

        public String outgoingTotal() {
            return total(MessageStats.Counter.PUBLISH_OUT);
        }

        private String total(MessageStats.Counter counter) {
            MessageStats stats = exchange.messageStats();
            return Formats.number(stats == null ? 0 : stats.total(counter));
        }

        public boolean isPredeclared() {
            return exchange.name().isEmpty() || exchange.name().startsWith("amq.");
        }

        public String incoming() {
            return rate(MessageStats.Counter.PUBLISH_IN);
        }

        public String outgoing() {
            return rate(MessageStats.Counter.PUBLISH_OUT);
        }

        private String rate(MessageStats.Counter counter) {
            return Formats.rate(perSecond(counter));
        }

        private double perSecond(MessageStats.Counter counter) {
            MessageStats stats = exchange.messageStats();
            return stats == null ? 0 : stats.perSecond(counter);
        }
    }

    private static Comparator<ExchangeRow> byRate(MessageStats.Counter counter) {
        return Comparator.comparingDouble((ExchangeRow row) -> row.perSecond(counter))
                .thenComparing(ExchangeRow::name);
    }

    @GetMapping("/exchanges")
    String list(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<ExchangeRow> rows = queries.get(ExchangeOperations.LIST.at()).stream()
                .filter(exchange -> frame.shows(exchange.vhost()))
                .map(ExchangeRow::new)
                .toList();
        model.addAttribute("list", TableList.of(rows, COLUMNS, request));
        model.addAttribute("editor", ExchangeHints.EDITOR);
        model.addAttribute(
                "columns",
                ColumnSelection.of("exchanges", AVAILABLE_COLUMNS, request)
                        .showIfAny("vhost", rows, row -> frame.isWithVhosts())
                        .showIfAny("features", rows, row -> !row.features().isEmpty()));
        return "exchange/list";
    }

    @PostMapping("/exchanges")
    String add(
            @RequestParam String in,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        SubmittedForm form = SubmittedForm.of("add", fields);
        if (ExchangeHints.EDITOR.hasEditAction(form)) {
            ExchangeHints.EDITOR.applyEditAction(form).saveTo(flash);
            return "redirect:/exchanges";
        }
        String name = form.value("name");
        try {
            ExchangeDeclaration declaration = new ExchangeDeclaration(
                    fields.getOrDefault("type", "direct"),
                    !form.value("durable").equals("false"),
                    form.value("autoDelete").equals("true"),
                    form.value("internal").equals("true"),
                    ExchangeHints.EDITOR.parse(form));
            boolean isNew = commands.apply(
                            ExchangeOperations.DECLARE.at(in, name).withBody(declaration))
                    .isCreated();
            flash.addFlashAttribute(
                    "done", "Exchange " + Formats.qualified(name, in) + (isNew ? " is declared." : " already exists."));
        } catch (InvalidFormFieldException e) {
            form.withError(e).saveTo(flash);
        } catch (BrokerRefusedException e) {
            form.withError(e).saveTo(flash);
        }
        return "redirect:/exchanges";
    }
}
