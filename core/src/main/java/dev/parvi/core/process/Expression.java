package dev.parvi.core.process;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What {@link ClassCalls} finds out about a value in the code of a process.
 *
 * @param name its outermost constant, field or call
 * @param hash a hash of all its constants, fields and calls, including those that were assigned to its variables
 * @param signals the names of the signal constants that occur in it, such as {@code ON_APPROVE}
 * @param parameters the indexes of the method parameters from which the value is computed; the last parameter has the index 0
 * @param isElement whether the value is computed from an element of a collection or array
 */
record Expression(String name, int hash, Set<String> signals, Set<Integer> parameters, boolean isElement) {
    static final Expression UNKNOWN = of("", List.of());

    static Expression of(String name, List<Expression> operands) {
        return new Expression(
                name,
                31 * name.hashCode() + hashOf(operands),
                operands.stream().flatMap(each -> each.signals.stream()).collect(Collectors.toCollection(TreeSet::new)),
                operands.stream().flatMap(each -> each.parameters.stream()).collect(Collectors.toSet()),
                operands.stream().anyMatch(Expression::isElement));
    }

    static int hashOf(List<Expression> expressions) {
        return expressions.stream().map(Expression::hash).toList().hashCode();
    }

    static Expression ofParameter(int fromLast) {
        return new Expression("", fromLast, Set.of(), Set.of(fromLast), false);
    }

    static Expression ofStaticField(String name) {
        return new Expression(name, name.hashCode(), name.startsWith("ON_") ? Set.of(name) : Set.of(), Set.of(), false);
    }

    Expression asElement() {
        return new Expression(name, hash, signals, parameters, true);
    }

    /**
     * Returns this array with an added element. The array may be the varargs of {@code process.first}, which mix signals, tasks and times. Only the
     * source of a time is of interest, and a time is passed as {@code until(...)}. So the element's {@code parameters} and {@code isElement} are
     * added only if the element is a call of {@code until}.
     */
    Expression withElement(Expression element) {
        var all = of("", List.of(this, element));
        return element.name.equals("until") ? all : new Expression("", all.hash, all.signals, parameters, isElement);
    }
}
