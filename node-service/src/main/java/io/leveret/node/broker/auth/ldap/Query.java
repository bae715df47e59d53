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
    Outcome evaluate(QueryContext context);

    /** A string or an attribute. */
    interface Operand {
        OperandValues resolve(QueryContext context, Syntax syntax);
    }

    record Case(Variable variable, String value, Query query) {}

    record For(List<Case> cases) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            for (Case each : cases) {
                String value = context.value(each.variable());
                if (value == null) {
                    return context.unsetVariable(each.variable());
                } else if (value.equals(each.value())) {
                    return each.query().evaluate(context);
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

    /** A single value also equals an attribute that has it among others. */
    record Equals(Operand left, Operand right) implements Query {
        @Override
        public Outcome evaluate(QueryContext context) {
            OperandValues first = left.resolve(context, Syntax.TEXT);
            if (first.failure() != null) {
                return first.failure();
            }
            OperandValues second = right.resolve(context, Syntax.TEXT);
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

    /** One side may be an attribute with several values, of which any counts. Bound: {@link #MAX_CACHED_PATTERNS} expressions. */
    final class Match implements Query {
        /** An expression with a variable is another one for each user. */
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
            OperandValues subjects = subject.resolve(context, Syntax.TEXT);
            if (subjects.failure() != null) {
                return subjects.failure();
            }
            OperandValues expressions = regex.resolve(context, Syntax.REGEX);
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
