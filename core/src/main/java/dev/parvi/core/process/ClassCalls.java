package dev.parvi.core.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that the methods of a class make, as its class file has them. Immutable. */
final class ClassCalls {
    private static final ClassValue<ClassCalls> READ = new ClassValue<>() {
        @Override
        protected ClassCalls computeValue(Class<?> type) {
            return new ClassCalls(type);
        }
    };

    /** The calls that each method makes, by the name and descriptor of that method. */
    private final Map<String, List<Invocation>> byMethod = new HashMap<>();

    private final Map<String, Integer> counts = new HashMap<>();

    /**
     * @param callee the name of the method, with the signals among its arguments
     * @param arguments from the last to the first, and then the receiver
     */
    record Invocation(int line, String name, String callee, List<Expression> arguments) {}

    static ClassCalls of(Class<?> type) {
        return READ.get(type);
    }

    /** Reads the class file. A class that was generated at run time has no file, but no waits of its own either, so it gets no calls. */
    private ClassCalls(Class<?> type) {
        try (var file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) return;
            for (var method : ClassFile.of().parse(file.readAllBytes()).methods())
                method.code()
                        .ifPresent(code -> byMethod.put(
                                method.methodName().stringValue()
                                        + method.methodType().stringValue(),
                                invocationsIn(code, parametersOf(method))));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        byMethod.values().forEach(calls -> calls.forEach(call -> counts.merge(call.callee, 1, Integer::sum)));
    }

    /** Returns the parameters and the receiver by their slots. */
    private static Map<Integer, Expression> parametersOf(MethodModel method) {
        var variables = new HashMap<Integer, Expression>();
        var types = method.methodTypeSymbol().parameterList();
        var slot = 0;
        if (!method.flags().has(AccessFlag.STATIC)) variables.put(slot++, Expression.ofParameter(types.size()));
        for (var n = 0; n < types.size(); slot += TypeKind.from(types.get(n++)).slotSize())
            variables.put(slot, Expression.ofParameter(types.size() - 1 - n));
        return variables;
    }

    /**
     * Returns the calls of a method with their arguments. It simulates the operand stack as if no branch were taken. Instructions that it ignores
     * leave their operands on the stack. That does no harm, because those operands lie below the arguments of later calls.
     */
    private static List<Invocation> invocationsIn(CodeModel code, Map<Integer, Expression> variables) {
        var invocations = new ArrayList<Invocation>();
        var stack = new ArrayDeque<Expression>();
        var line = -1;
        for (var element : code)
            switch (element) {
                case LineNumber number -> line = number.line();
                case ConstantInstruction constant ->
                    stack.push(Expression.of(constant.constantValue().toString(), List.of()));
                case LoadInstruction load -> stack.push(variables.getOrDefault(load.slot(), Expression.UNKNOWN));
                case StoreInstruction store ->
                    variables.put(store.slot(), pop(stack, 1).getFirst());
                case FieldInstruction field
                when field.opcode() == Opcode.GETSTATIC ->
                    stack.push(Expression.ofStaticField(field.name().stringValue()));
                case FieldInstruction field
                when field.opcode() == Opcode.GETFIELD ->
                    stack.push(Expression.of(field.name().stringValue(), pop(stack, 1)));
                case OperatorInstruction operator ->
                    stack.push(Expression.of(
                            operator.opcode().name(),
                            pop(stack, operator.opcode().name().matches(".NEG|ARRAYLENGTH") ? 1 : 2)));
                case ArrayLoadInstruction _ ->
                    stack.push(Expression.of("[]", pop(stack, 2)).asElement());
                case ArrayStoreInstruction _ -> {
                    var stored = pop(stack, 3).getFirst();
                    stack.push(pop(stack, 1).getFirst().withElement(stored));
                }
                case NewObjectInstruction _ -> stack.push(Expression.UNKNOWN);
                case StackInstruction copy
                when copy.opcode() == Opcode.DUP -> stack.push(stack.isEmpty() ? Expression.UNKNOWN : stack.element());
                case StackInstruction drop when drop.opcode() == Opcode.POP -> stack.poll();
                case InvokeDynamicInstruction call ->
                    stack.push(Expression.of("", pop(stack, call.typeSymbol().parameterCount())));
                case InvokeInstruction call -> invocations.add(invoke(call, line, stack));
                default -> {}
            }
        return invocations;
    }

    private static Invocation invoke(InvokeInstruction call, int line, Deque<Expression> stack) {
        var name = call.name().stringValue();
        var arguments = pop(stack, call.typeSymbol().parameterCount() + (call.opcode() == Opcode.INVOKESTATIC ? 0 : 1));
        var result = Expression.of(name, arguments);
        var isElement = name.equals("next")
                || name.equals("get") && call.type().stringValue().startsWith("(I)");
        if (name.equals("<init>")) stack.poll();
        if (name.equals("<init>") || !call.type().stringValue().endsWith(")V"))
            stack.push(isElement ? result.asElement() : result);
        return new Invocation(line, name, name.equals("first") ? name + result.signals() : name, arguments);
    }

    private static List<Expression> pop(Deque<Expression> stack, int count) {
        return Stream.generate(() -> stack.isEmpty() ? Expression.UNKNOWN : stack.pop())
                .limit(count)
                .toList();
    }

    /**
     * Returns the call of this name that a stack frame is making. A Java agent may have moved the instructions of the loaded class, so the call is
     * found by its line number instead of its bytecode index.
     */
    @Nullable
    Invocation at(StackWalker.StackFrame frame, String name) {
        return in(frame).stream()
                .filter(each -> each.line == frame.getLineNumber() && each.name.equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns the calls of the same callee in the method of a frame, in their order. */
    List<Invocation> alikeIn(StackWalker.StackFrame frame, Invocation call) {
        return in(frame).stream()
                .filter(each -> each.callee.equals(call.callee))
                .toList();
    }

    int countAlike(Invocation call) {
        return counts.getOrDefault(call.callee, 0);
    }

    private List<Invocation> in(StackWalker.StackFrame frame) {
        return byMethod.getOrDefault(frame.getMethodName() + frame.getDescriptor(), List.of());
    }
}
