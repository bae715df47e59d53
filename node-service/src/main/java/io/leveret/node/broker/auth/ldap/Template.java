package io.leveret.node.broker.auth.ldap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A pattern with variables, whose values are escaped to prevent DN, regex or variable injection. Deterministic. */
public final class Template {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][\\w.]*)}");
    private static final String SPECIAL_IN_DN = "\"+,;<=>\\";

    private final String source;
    /** The literal segments before, between and after the variables. */
    private final List<String> literals = new ArrayList<>();

    private final List<Variable> variables = new ArrayList<>();

    enum Syntax {
        TEXT,
        /** A DN, or another name to bind with, such as {@code user@domain}. */
        DN,
        REGEX
    }

    /** @throws IllegalArgumentException if the pattern contains an unknown variable */
    Template(String source) {
        this.source = source;
        Matcher matcher = VARIABLE.matcher(source);
        int end = 0;
        while (matcher.find()) {
            literals.add(source.substring(end, matcher.start()));
            variables.add(Variable.fromKey(matcher.group(1)));
            end = matcher.end();
        }
        literals.add(source.substring(end));
    }

    /** Creates a pattern that maps a login name to a DN. Rejects variables that have no value before the login. */
    public static Template ofLogin(String source) {
        Template template = new Template(source);
        for (Variable variable : template.variables) {
            if (variable != Variable.USERNAME && variable != Variable.AD_DOMAIN && variable != Variable.AD_USER) {
                throw new IllegalArgumentException(
                        variable + " has no value before the login (expected ${username}, ${ad_domain} or ${ad_user})");
            }
        }
        return template;
    }

    /** Substitutes the variables. Returns null if one of them has no value. */
    @Nullable
    String expand(Function<Variable, @Nullable String> values, Syntax syntax) {
        if (variables.isEmpty()) {
            return source;
        }
        StringBuilder text = new StringBuilder();
        // Escape only values that follow "attribute=". An earlier value is a complete DN or user name.
        boolean isAttributeValue = false;
        boolean isQuoted = false;
        for (int i = 0; i < variables.size(); i++) {
            String value = values.apply(variables.get(i));
            if (value == null) {
                return null;
            }
            text.append(literals.get(i));
            isAttributeValue |= syntax == Syntax.DN && literals.get(i).contains("=");
            if (syntax == Syntax.REGEX) {
                // Inside a \Q...\E section, close and reopen the quoting, because the value could contain \E.
                isQuoted = endsQuoted(literals.get(i), isQuoted);
                text.append(isQuoted ? "\\E" : "");
                appendToRegex(value, text);
                text.append(isQuoted ? "\\Q" : "");
            } else if (isAttributeValue && variables.get(i) != Variable.USER_DN) {
                appendToDn(value, text);
            } else {
                text.append(value);
            }
        }
        return text.append(literals.get(variables.size())).toString();
    }

    private static boolean endsQuoted(String regex, boolean startsQuoted) {
        boolean isQuoted = startsQuoted;
        int index = 0;
        while (index < regex.length()) {
            boolean togglesQuoting = regex.startsWith(isQuoted ? "\\E" : "\\Q", index);
            index += togglesQuoting || (!isQuoted && regex.charAt(index) == '\\') ? 2 : 1;
            isQuoted ^= togglesQuoting;
        }
        return isQuoted;
    }

    /** Escapes a value for a regex. Unlike {@link Pattern#quote}, this also works inside a character class. */
    private static void appendToRegex(String value, StringBuilder text) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c > ' ' && c <= '~' && c != '_' && !Character.isLetterOrDigit(c)) {
                text.append('\\');
            }
            text.append(c);
        }
    }

    /** Escapes a value for a DN, as specified in RFC 4514, section 2.4. */
    private static void appendToDn(String value, StringBuilder text) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean isSpecialAtEdge = (i == 0 && (c == '#' || c == ' ')) || (i == value.length() - 1 && c == ' ');
            if (c < ' ') {
                text.append("\\%02X".formatted((int) c));
            } else {
                text.append(isSpecialAtEdge || SPECIAL_IN_DN.indexOf(c) >= 0 ? "\\" : "")
                        .append(c);
            }
        }
    }

    @Override
    public String toString() {
        return source;
    }
}
