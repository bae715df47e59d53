package io.leveret.node.broker.auth.ldap;

import io.leveret.model.definition.BoundedPattern;
import io.leveret.node.broker.auth.ldap.QueryContext.OperandValues;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A query of RabbitMQ's LDAP plugin. Its parts are evaluated from left to right, until one decides. Any thread. */
interface Query {
    Outcome evaluate(QueryContext at);

    /** A string or an attribute. */
    interface Operand {
        OperandValues texts(QueryContext at, Syntax syntax);
    }

    record Case(Variable variable, String value, Query query) {}

    record For(List<Case> cases) implements Query {
        @Override
        public Outcome evaluate(QueryContext at) {
            for (Case each : cases) {
                String value = at.value(each.variable());
                if (value == null) {
                    return at.lacksValue(each.variable());
                } else if (value.equals(each.value())) {
                    return each.query().evaluate(at);
                }
            }
            return at.noted(Outcome.ERROR, "no case of a 'for' applies");
        }
    }

    record Not(Query query) implements Query {
        @Override
        public Outcome evaluate(QueryContext at) {
            Outcome inner = query.evaluate(at);
            return switch (inner) {
                case YES -> Outcome.NO;
                case NO -> Outcome.YES;
                case ERROR -> at.noted(Outcome.ABORTED, "an error inside 'not' refuses the whole query");
                default -> inner;
            };
        }
    }

    record And(List<Query> parts) implements Query {
        @Override
        public Outcome evaluate(QueryContext at) {
            for (Query each : parts) {
                Outcome part = each.evaluate(at);
                if (part != Outcome.YES) {
                    return part;
                }
            }
            return Outcome.YES;
        }
    }

    record Or(List<Query> parts) implements Query {
        @Override
        public Outcome evaluate(QueryContext at) {
            Outcome otherwise = Outcome.NO;
            for (Query each : parts) {
                Outcome part = each.evaluate(at);
                if (part == Outcome.ERROR) {
                    otherwise = part;
                } else if (part != Outcome.NO) {
                    return part;
                }
            }
            return otherwise;
        }
    }

    /** A single value also equals an attribute that has it among others. */
    record Equals(Operand left, Operand right) implements Query {
        @Override
        public Outcome evaluate(QueryContext at) {
            OperandValues first = left.texts(at, Syntax.TEXT);
            if (first.failure() != null) {
                return first.failure();
            }
            OperandValues second = right.texts(at, Syntax.TEXT);
            if (second.failure() != null) {
                return second.failure();
            }
            List<String> a = first.values();
            List<String> b = second.values();
            return Outcome.of(
                    a.size() == 1 ? b.containsAll(a) : b.size() == 1 ? a.containsAll(b) : !a.isEmpty() && a.equals(b));
        }
    }

    /** One side may be an attribute with several values, of which any counts. Bound: {@link #COMPILED_MAX} expressions. */
    final class Match implements Query {
        /** An expression with a variable is another one for each user. */
        private static final int COMPILED_MAX = 4_096;

        private final Operand subject;
        private final Operand regex;
        private final Map<String, BoundedPattern> compiled = new ConcurrentHashMap<>();

        Match(Operand subject, Operand regex) {
            this.subject = subject;
            this.regex = regex;
        }

        @Override
        public Outcome evaluate(QueryContext at) {
            OperandValues texts = subject.texts(at, Syntax.TEXT);
            if (texts.failure() != null) {
                return texts.failure();
            }
            OperandValues expressions = regex.texts(at, Syntax.REGEX);
            if (expressions.failure() != null) {
                return expressions.failure();
            }
            if (texts.values().size() > 1 && expressions.values().size() > 1) {
                return at.noted(Outcome.ERROR, "both sides of a 'match' have several values");
            }
            for (String expression : expressions.values()) {
                for (String text : texts.values()) {
                    Outcome one = search(expression, text, at);
                    if (one != Outcome.NO) {
                        return one;
                    }
                }
            }
            return Outcome.NO;
        }

        private Outcome search(String expression, String text, QueryContext at) {
            BoundedPattern pattern = compiled.get(expression);
            if (pattern == null) {
                try {
                    pattern = BoundedPattern.compile(expression);
                } catch (IllegalArgumentException e) {
                    return at.noted(Outcome.ABORTED, "invalid regular expression " + expression);
                }
                if (compiled.size() >= COMPILED_MAX) {
                    compiled.clear();
                }
                compiled.put(expression, pattern);
            }
            Optional<Boolean> found = pattern.search(text);
            return found.isPresent()
                    ? Outcome.of(found.get())
                    : at.noted(Outcome.ABORTED, "the regular expression " + expression + " takes too long");
        }
    }
}
