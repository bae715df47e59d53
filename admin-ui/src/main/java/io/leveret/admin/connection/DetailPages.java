package io.leveret.admin.connection;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.web.chart.CurrentValues;
import io.leveret.admin.web.chart.ObjectCharts;
import io.leveret.admin.web.page.ClientLink;
import io.leveret.admin.web.page.ConsumerRow;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MetricHistoryView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;

/** Serves the detail pages of connections and channels. */
@Page
class DetailPages {
    private final BrokerQueries queries;
    private final ClusterClock clock;

    DetailPages(BrokerQueries queries, ClusterClock clock) {
        this.queries = queries;
        this.clock = clock;
    }

    /** An exchange that the channel published to. */
    public record PublishedRow(String exchange, String link, String messages) {
        static PublishedRow of(ChannelView.Publishing publishing) {
            ChannelView.ExchangeReference exchange = publishing.exchange();
            return new PublishedRow(
                    Formats.exchange(exchange.name()),
                    Paths.exchange(exchange.vhost(), exchange.name()),
                    Formats.number(publishing.stats().total(MessageStats.Counter.PUBLISH)));
        }
    }

    @GetMapping("/connections/{name}")
    String connection(@PathVariable String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        ConnectionView connection = queries.get(ConnectionOperations.GET.at(name));
        requireOwnerOrMonitoring(frame, connection.user());
        List<ChannelView> channels = queries.get(ConnectionOperations.CHANNELS_OF.at(name));
        model.addAttribute("row", new ConnectionRow(connection, clock));
        model.addAttribute("one", connection);
        model.addAttribute("channels", channels.stream().map(ChannelRow::new).toList());
        model.addAttribute("client", formatClientProperties(connection.clientProperties()));
        model.addAttribute(
                "past",
                ObjectCharts.of(
                        queries, frame, MetricHistoryView.Kind.CONNECTION, "", name, CurrentValues.of(connection)));
        return "connection/page";
    }

    @GetMapping("/channels/{name}")
    String channel(@PathVariable String name, @ModelAttribute("frame") PageFrame frame, Model model) {
        ChannelView channel = queries.get(ConnectionOperations.CHANNEL.at(name));
        requireOwnerOrMonitoring(frame, channel.user());
        model.addAttribute("one", channel);
        model.addAttribute("row", new ChannelRow(channel));
        model.addAttribute("connection", ClientLink.of(channel.connection()));
        model.addAttribute("counts", CounterRow.of(channel.messageStats()));
        model.addAttribute("consumers", ConsumerRow.of(channel.consumerDetails()));
        List<ChannelView.Publishing> publishes = channel.publishes();
        model.addAttribute(
                "publishes",
                publishes == null
                        ? List.of()
                        : publishes.stream().map(PublishedRow::of).toList());
        model.addAttribute(
                "past",
                ObjectCharts.of(queries, frame, MetricHistoryView.Kind.CHANNEL, "", name, CurrentValues.of(channel)));
        return "connection/channel";
    }

    private static void requireOwnerOrMonitoring(PageFrame frame, String user) {
        if (!frame.user().owns(user)) {
            NoAccessException.requireTag(frame.user(), Tag.MONITORING);
        }
    }

    /** Formats the client properties for display, with the capabilities joined on one line. */
    private static Map<String, String> formatClientProperties(Map<String, Object> properties) {
        Map<String, String> formatted = new TreeMap<>();
        properties.forEach((name, value) -> {
            if (value instanceof Map<?, ?> flags) {
                List<String> enabled = flags.entrySet().stream()
                        .filter(flag -> Boolean.TRUE.equals(flag.getValue()))
                        .map(flag -> String.valueOf(flag.getKey()))
                        .sorted()
                        .toList();
                formatted.put(name, String.join(", ", enabled));
            } else {
                formatted.put(name, String.valueOf(value));
            }
        });
        return formatted;
    }
}
