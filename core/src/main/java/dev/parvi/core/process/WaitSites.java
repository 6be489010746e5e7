package dev.parvi.core.process;

import dev.parvi.process.DurableProcess;
import dev.parvi.process.ProcessContext;
import dev.parvi.protobuf.WaitSite;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the <i>site</i> of the wait that the current thread begins. A site has one frame for each method between the function and the wait. A method
 * may call the next one at several places, and the frame says which of these calls is under way. So a site survives most edits, but not one that
 * adds, removes or swaps such calls. Thread-safe.
 *
 * <p>Journals store sites, so their hashes must not change. Otherwise a stored site would no longer match, and a later change of a duration would
 * hold the processes that are in that wait.
 */
final class WaitSites {
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** @param isListed whether the time of the wait comes from an element of a list, so that the passes of a loop are different waits */
    record Site(List<WaitSite.Frame> frames, boolean isListed) {}

    private WaitSites() {}

    static Site current() {
        var stack = STACK.walk(all -> all.takeWhile(frame -> frame.getDeclaringClass() != TurnRunner.class)
                .toList());
        var frames = new ArrayList<WaitSite.Frame>();
        // The loop traces the time of the wait up the stack. Arguments are indexed from the last one, and the time is
        // the last argument of each kind of wait.
        var parameters = Set.of(0);
        var isListed = false;
        for (var n = 1; n < stack.size(); n++) {
            var caller = stack.get(n);
            // If the JDK passes the time to the author's code, as List.forEach does, it counts as an element of a list.
            isListed |= !frames.isEmpty()
                    && parameters.contains(0)
                    && caller.getDeclaringClass().getClassLoader() == null;
            var calls = isOfAuthor(caller) ? ClassCalls.of(caller.getDeclaringClass()) : null;
            var call = calls == null ? null : calls.at(caller, stack.get(n - 1).getMethodName());
            if (calls == null || call == null) {
                if (!frames.isEmpty()) parameters = Set.of();
                continue;
            }
            frames.add(frameOf(caller, calls, call));
            var time = Expression.of(
                    "",
                    parameters.stream()
                            .filter(each -> each < call.arguments().size())
                            .map(call.arguments()::get)
                            .toList());
            isListed |= time.isElement();
            parameters = time.parameters();
            if (isProcess(caller) && caller.getMethodName().equals("run")) break;
        }
        return new Site(frames, isListed);
    }

    /**
     * Returns whether a frame is in the application's own code. The methods of Parvi, of generated classes and of the JDK change with their own
     * releases, so a site leaves them out.
     */
    private static boolean isOfAuthor(StackWalker.StackFrame frame) {
        var type = frame.getDeclaringClass();
        return type.getClassLoader() != null
                && !type.getPackageName().equals(WaitSites.class.getPackageName())
                && !type.getPackageName().equals(ProcessContext.class.getPackageName())
                && !(type.getSuperclass() == DurableProcess.class && Modifier.isAbstract(type.getModifiers()));
    }

    private static boolean isProcess(StackWalker.StackFrame frame) {
        return DurableProcess.class.isAssignableFrom(frame.getDeclaringClass());
    }

    private static WaitSite.Frame frameOf(StackWalker.StackFrame caller, ClassCalls calls, ClassCalls.Invocation call) {
        var alike = calls.alikeIn(caller, call);
        var owner = isProcess(caller) || caller.getMethodName().contains("lambda$")
                ? ""
                : caller.getDeclaringClass().getSimpleName();
        return WaitSite.Frame.newBuilder()
                .setCallee((owner + " " + call.callee()).hashCode())
                .setOrdinal(alike.indexOf(call))
                .addAllArguments(alike.stream()
                        .map(each -> Expression.hashOf(each.arguments()))
                        .toList())
                .setCallsInClass(calls.countAlike(call))
                .build();
    }

    /** Returns whether both are the same wait, perhaps with other arguments. */
    static boolean areSame(List<WaitSite.Frame> recorded, List<WaitSite.Frame> now) {
        return recorded.size() == now.size()
                && IntStream.range(0, now.size()).allMatch(n -> areSame(recorded.get(n), now.get(n)));
    }

    private static boolean areSame(WaitSite.Frame recorded, WaitSite.Frame now) {
        if (recorded.getCallee() != now.getCallee()) return false;
        // If the arguments in the code are unchanged and no other call has them, they identify the wait. That is the
        // case if only a setting has changed the time.
        var own = recorded.getArguments(recorded.getOrdinal());
        if (now.getArguments(now.getOrdinal()) == own
                && Collections.frequency(recorded.getArgumentsList(), own) == 1
                && Collections.frequency(now.getArgumentsList(), own) == 1) return true;
        return recorded.getOrdinal() == now.getOrdinal()
                && recorded.getCallsInClass() == now.getCallsInClass()
                && recorded.getArgumentsCount() == now.getArgumentsCount()
                && !hasMoved(recorded, now)
                && !hasMoved(now, recorded);
    }

    /** Returns whether the arguments that the wait has in {@code from} belong to another call in {@code to}. */
    private static boolean hasMoved(WaitSite.Frame from, WaitSite.Frame to) {
        var own = from.getArguments(from.getOrdinal());
        return to.getArguments(to.getOrdinal()) != own
                && IntStream.range(0, to.getArgumentsCount())
                        .anyMatch(n -> to.getArguments(n) == own && from.getArguments(n) != own);
    }

    /**
     * Returns how many later calls of the same kind the code has with other arguments. Each of them could be the recorded wait, if a release has
     * added this wait before it.
     */
    static long countLater(List<WaitSite.Frame> site) {
        return site.stream()
                .flatMap(frame -> frame.getArgumentsList().stream()
                        .skip(frame.getOrdinal())
                        .filter(each -> each != frame.getArguments(frame.getOrdinal())))
                .count();
    }
}
