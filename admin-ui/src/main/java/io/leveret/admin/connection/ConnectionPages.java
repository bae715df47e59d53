package io.leveret.admin.connection;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.web.page.ClientLink;
import io.leveret.admin.web.page.ColumnSelection;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.TableList;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.view.ConnectionView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the connection and channel list pages. */
@Page
class ConnectionPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final ClusterClock clock;

    ConnectionPages(BrokerQueries queries, BrokerCommands commands, ClusterClock clock) {
        this.queries = queries;
        this.commands = commands;
        this.clock = clock;
    }

    @GetMapping("/connections")
    String connections(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<ConnectionRow> rows = visibleConnections(frame).stream()
                .map(connection -> new ConnectionRow(connection, clock))
                .toList();
        model.addAttribute("list", TableList.of(rows, ConnectionColumns.SORTABLE, request));
        model.addAttribute(
                "columns",
                ColumnSelection.of("connections", ConnectionColumns.AVAILABLE, request)
                        .showIfAny(
                                "vhost", rows, row -> !row.connection().vhost().equals("/"))
                        .showIfAny(
                                "state", rows, row -> !row.connection().state().equals("running")));
        return "connection/list";
    }

    @PostMapping("/connections")
    String close(
            @RequestParam String close,
            @RequestParam(defaultValue = "") String reason,
            @RequestParam Map<String, String> fields,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        ConnectionView connection = queries.get(ConnectionOperations.GET.at(close));
        if (!frame.user().owns(connection.user())) {
            NoAccessException.requireTag(frame.user(), Tag.ADMINISTRATOR);
        }
        String client = ClientLink.of(connection).describe();
        Confirmation.of(
                        "Close connection " + client + " of user " + connection.user() + "?",
                        "Its exclusive queues are deleted with their messages, and so are auto-delete queues that lose "
                                + "their last consumer. Other unacked messages are requeued.",
                        "Close connection",
                        "/connections")
                .requireConfirmed(fields);
        String closeReason = reason.isBlank() ? "Closed by " + frame.user().name() : reason;
        try {
            commands.apply(ConnectionOperations.CLOSE.at(connection.name()).withHeader("X-Reason", closeReason));
            flash.addFlashAttribute("done", "Connection " + client + " is closed.");
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:/connections";
    }

    @GetMapping("/channels")
    String channels(@ModelAttribute("frame") PageFrame frame, HttpServletRequest request, Model model) {
        List<ChannelRow> channels = queries.get(ConnectionOperations.CHANNELS.at()).stream()
                .filter(channel -> isVisible(frame, channel.vhost(), channel.user()))
                .map(ChannelRow::new)
                .toList();
        model.addAttribute("list", TableList.of(channels, ChannelColumns.SORTABLE, request));
        model.addAttribute(
                "columns",
                ColumnSelection.of("channels", ChannelColumns.AVAILABLE, request)
                        .showIfAny(
                                "vhost", channels, row -> !row.channel().vhost().equals("/"))
                        .showIfAny("mode", channels, row -> !row.mode().isEmpty())
                        .showIfAny(
                                "state", channels, row -> !row.channel().state().equals("running")));
        return "connection/channels";
    }

    private List<ConnectionView> visibleConnections(PageFrame frame) {
        return queries.get(ConnectionOperations.LIST.at()).stream()
                .filter(connection -> isVisible(frame, connection.vhost(), connection.user()))
                .toList();
    }

    private static boolean isVisible(PageFrame frame, String vhost, String user) {
        return frame.user().maySeeClientsOf(user)
                && (frame.vhost().isEmpty() || frame.vhost().equals(vhost));
    }
}
