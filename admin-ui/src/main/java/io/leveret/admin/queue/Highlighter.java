package io.leveret.admin.queue;

import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.SearchPattern;
import io.leveret.model.control.SearchPattern.Match;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits message content at the matches of a search, so that a template can mark them. Immutable. */
public final class Highlighter {
    /** Bounds the markup for one string. */
    private static final int MAX_MATCHES = 50;

    /** A match, or the text between two. */
    public record Segment(String text, boolean isMatch) {}

    private final @Nullable SearchPattern pattern;
    private final @Nullable String exactText;

    Highlighter(MessageFilter filter) {
        String search = filter.search();
        this.pattern = search == null ? null : new SearchPattern(search);
        this.exactText = filter.text() == null ? filter.body() : filter.text();
    }

    public List<Segment> split(String text) {
        List<Segment> segments = new ArrayList<>();
        int end = 0;
        for (Match match : find(text)) {
            segments.add(new Segment(text.substring(end, match.start()), false));
            segments.add(new Segment(text.substring(match.start(), match.end()), true));
            end = match.end();
        }
        segments.add(new Segment(text.substring(end), false));
        return segments;
    }

    public boolean matches(String text) {
        return !find(text).isEmpty();
    }

    List<Match> find(String text) {
        if (pattern != null) {
            return pattern.findAll(text, MAX_MATCHES);
        }
        List<Match> matches = new ArrayList<>();
        if (exactText != null) {
            int start = text.indexOf(exactText);
            while (start >= 0 && matches.size() < MAX_MATCHES) {
                matches.add(new Match(start, start + exactText.length()));
                start = text.indexOf(exactText, start + exactText.length());
            }
        }
        return matches;
    }
}
