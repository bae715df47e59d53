package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.control.VhostDeclaration;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.VhostView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Tracing page, which toggles a vhost's firehose and collects the traced messages in a queue. */
@Page
@RequiresTag(Tag.ADMINISTRATOR)
class TracingPages {
    private static final String EXCHANGE = "amq.rabbitmq.trace";
    private static final String QUEUE = "leveret.trace";
    private static final String REDIRECT = "redirect:/tracing";

    /**
     * The queue that collects traced messages. Its limits keep tracing from filling a node. It dead-letters to itself,
     * which drops the overflow, so that no policy can route traces to a real dead-letter exchange.
     */
    private static final QueueDeclaration QUEUE_DECLARATION = new QueueDeclaration(
            false,
            false,
            Map.of(
                    "x-max-length",
                    1_000,
                    "x-max-length-bytes",
                    16 << 20,
                    "x-overflow",
                    "drop-head",
                    "x-dead-letter-exchange",
                    "",
                    "x-dead-letter-routing-key",
                    QUEUE),
            null);

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    TracingPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/tracing")
    String page(@ModelAttribute("frame") PageFrame frame, Model model) {
        Map<String, List<BindingView>> bindingsByVhost = new TreeMap<>();
        for (VhostView vhost : queries.get(VhostOperations.LIST.at().withoutStats())) {
            if (vhost.isTracing() && frame.shows(vhost.name())) {
                bindingsByVhost.put(
                        vhost.name(), queries.get(ExchangeOperations.BINDINGS_FROM.at(vhost.name(), EXCHANGE)));
            }
        }
        model.addAttribute("traced", bindingsByVhost);
        return "vhost/tracing";
    }

    @PostMapping("/tracing/start")
    String start(@RequestParam String in, @RequestParam(defaultValue = "") String pattern, RedirectAttributes flash) {
        FormAction.runSteps(flash, completed -> {
            if (!pattern.isEmpty()) {
                commands.apply(QueueOperations.DECLARE.at(in, QUEUE).withBody(QUEUE_DECLARATION));
                completed.add("The queue " + QUEUE + " is declared.");
                commands.apply(BindingOperations.BIND
                        .at(in, EXCHANGE, "q", QUEUE)
                        .withBody(new BindingDeclaration(pattern, Map.of())));
                completed.add("It is bound with the pattern.");
            }
            setTracing(in, true);
            return "Tracing is on in " + in + ".";
        });
        return REDIRECT;
    }

    @PostMapping("/tracing/stop")
    String stop(@RequestParam String in, RedirectAttributes flash) {
        FormAction.run(flash, () -> {
            boolean hasTraceQueue = queries.find(
                            QueueOperations.GET.at(in, QUEUE).withoutStats())
                    .isPresent();
            setTracing(in, false);
            return "Tracing is off in " + in + "."
                    + (hasTraceQueue
                            ? " The queue " + QUEUE + " keeps its copies and patterns until you delete it."
                            : "");
        });
        return REDIRECT;
    }

    private void setTracing(String vhost, boolean isEnabled) {
        // Fail if the vhost has been deleted in the meantime, because saving would recreate it.
        queries.get(VhostOperations.GET.at(vhost).withoutStats());
        commands.apply(VhostOperations.SAVE.at(vhost).withBody(new VhostDeclaration(null, null, isEnabled, null)));
    }
}
