package dev.parvi.core.process;

import dev.parvi.process.DurableProcess;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.WaitSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds the <i>site</i> of the wait that the current thread begins. For each method between the function and the wait, the site says which of its calls of
 * the next method is under way. So it survives most edits, but not one that adds, removes or swaps such calls. Thread-safe.
 *
 * <p>A call is found by its line, because an agent may have moved the instructions of the loaded class.
 */
final class WaitSites {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** The calls in each method of a class, by its name and descriptor. */
    private static final ClassValue<Map<String, List<Invocation>>> INVOCATIONS = new ClassValue<>() {
        @Override
        protected Map<String, List<Invocation>> computeValue(Class<?> type) {
            return read(type);
        }
    };

    /**
     * @param callee the name of the method, with the signals among its arguments
     * @param arguments the constants, fields and calls of its statement, and of the statements that have set its variables
     */
    private record Invocation(int line, String name, String callee, String arguments) {}

    private WaitSites() {}

    static List<WaitSite.Frame> current() {
        var stack = STACK.walk(all -> all.takeWhile(frame -> frame.getDeclaringClass() != TurnRunner.class)
                .toList());
        var frames = new ArrayList<WaitSite.Frame>();
        for (var n = 1; n < stack.size(); n++) {
            var caller = stack.get(n);
            if (!isOfAuthor(caller)) continue;
            frameOf(caller, stack.get(n - 1).getMethodName()).ifPresent(frames::add);
            if (DurableProcess.class.isAssignableFrom(caller.getDeclaringClass())
                    && caller.getMethodName().equals("run")) break;
        }
        return frames;
    }

    /** Parvi's own methods, the generated ones and the JDK's change with their releases. */
    private static boolean isOfAuthor(StackWalker.StackFrame frame) {
        var type = frame.getDeclaringClass();
        return type.getClassLoader() != null
                && !type.getPackageName().equals(WaitSites.class.getPackageName())
                && !type.getPackageName().equals(ProcessContext.class.getPackageName())
                && !(type.getSuperclass() == DurableProcess.class && Modifier.isAbstract(type.getModifiers()));
    }

    private static Optional<WaitSite.Frame> frameOf(StackWalker.StackFrame caller, String name) {
        var all = INVOCATIONS
                .get(caller.getDeclaringClass())
                .getOrDefault(caller.getMethodName() + caller.getDescriptor(), List.of());
        return all.stream()
                .filter(each -> each.line == caller.getLineNumber() && each.name.equals(name))
                .findFirst()
                .map(current -> {
                    var alike = all.stream()
                            .filter(each -> each.callee.equals(current.callee))
                            .toList();
                    return WaitSite.Frame.newBuilder()
                            .setCallee(current.callee.hashCode())
                            .setOrdinal(alike.indexOf(current))
                            .addAllArguments(alike.stream()
                                    .map(each -> each.arguments.hashCode())
                                    .toList())
                            .build();
                });
    }

    /** A class that was generated at run time has no file, and no waits of its own. */
    private static Map<String, List<Invocation>> read(Class<?> type) {
        var methods = new HashMap<String, List<Invocation>>();
        try (var file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) return methods;
            for (var method : ClassFile.of().parse(file.readAllBytes()).methods())
                method.code()
                        .ifPresent(code -> methods.put(
                                method.methodName().stringValue()
                                        + method.methodType().stringValue(),
                                invocationsIn(code)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return methods;
    }

    private static List<Invocation> invocationsIn(CodeModel code) {
        var invocations = new ArrayList<Invocation>();
        var statement = new ArrayList<String>();
        var variables = new HashMap<Integer, String>();
        var line = -1;
        for (var element : code)
            switch (element) {
                case LineNumber number -> line = number.line();
                case ConstantInstruction constant ->
                    statement.add(constant.constantValue().toString());
                case FieldInstruction field -> statement.add(field.name().stringValue());
                case LoadInstruction load -> statement.add(variables.getOrDefault(load.slot(), "#" + load.slot()));
                case InvokeInstruction call -> {
                    var name = call.name().stringValue();
                    var signals = statement.stream()
                            .filter(word -> name.equals("first") && word.startsWith("ON_"))
                            .sorted()
                            .toList();
                    invocations.add(new Invocation(line, name, name + signals, statement.toString()));
                    if (call.type().stringValue().endsWith(")V")) statement.clear();
                    else statement.add(name);
                }
                case StoreInstruction store -> {
                    variables.put(
                            store.slot(), Integer.toString(statement.toString().hashCode()));
                    statement.clear();
                }
                case BranchInstruction _ -> statement.clear();
                case StackInstruction stack when stack.opcode() == Opcode.POP -> statement.clear();
                default -> {}
            }
        return invocations;
    }

    /** Returns whether both are the same wait, perhaps with other arguments. */
    static boolean areSame(List<WaitSite.Frame> recorded, List<WaitSite.Frame> now) {
        return recorded.size() == now.size()
                && IntStream.range(0, now.size()).allMatch(n -> areSame(recorded.get(n), now.get(n)));
    }

    private static boolean areSame(WaitSite.Frame recorded, WaitSite.Frame now) {
        if (recorded.getCallee() != now.getCallee() || recorded.getOrdinal() != now.getOrdinal()) return false;
        if (recorded.getArgumentsCount() == now.getArgumentsCount())
            return !hasMoved(recorded, now) && !hasMoved(now, recorded);
        // A release has added or removed a later call, and a setting has changed the time of this one.
        var own = recorded.getArguments(recorded.getOrdinal());
        return now.getArguments(now.getOrdinal()) == own
                && Collections.frequency(recorded.getArgumentsList(), own) == 1
                && Collections.frequency(now.getArgumentsList(), own) == 1;
    }

    /** Returns whether the arguments of the wait in one code have gone to another call in the other code. */
    private static boolean hasMoved(WaitSite.Frame from, WaitSite.Frame to) {
        var own = from.getArguments(from.getOrdinal());
        return to.getArguments(to.getOrdinal()) != own
                && IntStream.range(0, to.getArgumentsCount())
                        .anyMatch(n -> to.getArguments(n) == own && from.getArguments(n) != own);
    }

    /** Returns how many later calls of the same kind the code has with other arguments. This wait may have been added before one of them. */
    static long countLater(List<WaitSite.Frame> site) {
        return site.stream()
                .flatMap(frame -> frame.getArgumentsList().stream()
                        .skip(frame.getOrdinal())
                        .filter(each -> each != frame.getArguments(frame.getOrdinal())))
                .count();
    }
}
