package io.leveret.node.broker.auth.ldap;

import io.leveret.model.definition.BoundedPattern;
import io.leveret.node.broker.auth.ldap.QueryContext.Resolved;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A query of RabbitMQ's LDAP plugin, evaluated from left to right with short-circuiting. Thread-safe. */
interface Query {
    Outcome evaluate(QueryContext context);

    /** An operand of a comparison: a string or an attribute. */
    interface Operand {
        Resolved resolve(QueryContext context, Syntax syntax);
    }

    record Case(Variable variable, String value, Query query) {}

    record For(List<Case> cases) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            for (Case branch : cases) {
                String value = context.value(branch.variable());
                if (value == null) {
                    return context.unset(branch.variable());
                } else if (value.equals(branch.value())) {
                    return branch.query().evaluate(context);
                }
            }
            return context.withNote(Outcome.ERROR, "no case of a 'for' applies");
        }
    }

    record Not(Query query) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            Outcome inner = query.evaluate(context);
            return switch (inner) {
                case YES -> Outcome.NO;
                case NO -> Outcome.YES;
                case ERROR -> context.withNote(Outcome.ABORTED, "an error inside 'not' refuses the whole query");
                default -> inner;
            };
        }
    }

    record And(List<Query> subqueries) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            for (Query query : subqueries) {
                Outcome outcome = query.evaluate(context);
                if (outcome != Outcome.YES) {
                    return outcome;
                }
            }
            return Outcome.YES;
        }
    }

    record Or(List<Query> subqueries) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            Outcome fallback = Outcome.NO;
            for (Query query : subqueries) {
                Outcome outcome = query.evaluate(context);
                if (outcome == Outcome.ERROR) {
                    fallback = outcome;
                } else if (outcome != Outcome.NO) {
                    return outcome;
                }
            }
            return fallback;
        }
    }

    /** Compares two operands. A single value also equals a multi-valued attribute that contains it. */
    record Equals(Operand left, Operand right) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            Resolved first = left.resolve(context, Syntax.TEXT);
            if (first.failure() != null) {
                return first.failure();
            }
            Resolved second = right.resolve(context, Syntax.TEXT);
            if (second.failure() != null) {
                return second.failure();
            }
            List<String> leftValues = first.values();
            List<String> rightValues = second.values();
            return Outcome.of(
                    leftValues.size() == 1
                            ? rightValues.containsAll(leftValues)
                            : rightValues.size() == 1
                                    ? leftValues.containsAll(rightValues)
                                    : !leftValues.isEmpty() && leftValues.equals(rightValues));
        }
    }

    /**
     * Matches a regular expression. One side may be a multi-valued attribute, and then any of its values may match.
     * Caches at most {@link #MAX_CACHED_PATTERNS} compiled expressions.
     */
    final class Match implements Query {
        /** Size of the pattern cache. An expression with a variable is compiled separately for each user. */
        private static final int MAX_CACHED_PATTERNS = 4_096;

        private final Operand subject;
        private final Operand regex;
        private final Map<String, BoundedPattern> patternCache = new ConcurrentHashMap<>();

        Match(Operand subject, Operand regex) {
            this.subject = subject;
            this.regex = regex;
        }

        @Override
        public Outcome evaluate(QueryContext context) {
            Resolved subjects = subject.resolve(context, Syntax.TEXT);
            if (subjects.failure() != null) {
                return subjects.failure();
            }
            Resolved expressions = regex.resolve(context, Syntax.REGEX);
            if (expressions.failure() != null) {
                return expressions.failure();
            }
            if (subjects.values().size() > 1 && expressions.values().size() > 1) {
                return context.withNote(Outcome.ERROR, "both sides of a 'match' have several values");
            }
            for (String expression : expressions.values()) {
                for (String text : subjects.values()) {
                    Outcome outcome = search(expression, text, context);
                    if (outcome != Outcome.NO) {
                        return outcome;
                    }
                }
            }
            return Outcome.NO;
        }

        private Outcome search(String expression, String text, QueryContext context) {
            BoundedPattern pattern = patternCache.get(expression);
            if (pattern == null) {
                try {
                    pattern = BoundedPattern.compile(expression);
                } catch (IllegalArgumentException e) {
                    return context.withNote(Outcome.ABORTED, "invalid regular expression " + expression);
                }
                if (patternCache.size() >= MAX_CACHED_PATTERNS) {
                    patternCache.clear();
                }
                patternCache.put(expression, pattern);
            }
            Optional<Boolean> found = pattern.search(text);
            return found.isPresent()
                    ? Outcome.of(found.get())
                    : context.withNote(Outcome.ABORTED, "the regular expression " + expression + " takes too long");
        }
    }
}
