package dev.parvi.testkit.cluster;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A chain of {@code iptables} rules for the loopback interface, which exists from its first rule on. Its name contains the process id, so that the
 * next cluster removes the chains of processes that have ended.
 */
final class RuleChain implements AutoCloseable {
    private static final Pattern NAMES = Pattern.compile("-N (PARVI-(\\d+)-\\d+)");
    private static final AtomicInteger CHAINS = new AtomicInteger();

    private final String name = "PARVI-" + ProcessHandle.current().pid() + '-' + CHAINS.incrementAndGet();
    private final Hook hook;
    private boolean exists;

    /** The place of the rules. Only packets that leave a process still have an owner. */
    enum Hook {
        INPUT("-i"),
        OUTPUT("-o");

        private final String device;

        Hook(String device) {
            this.device = device;
        }

        private List<String> jump(String change, String chain) {
            return List.of(change, name(), device, "lo", "-j", chain);
        }
    }

    RuleChain(Hook hook) {
        this.hook = hook;
    }

    static boolean isAvailable() {
        return tried(List.of("-L", "INPUT", "-n"));
    }

    /** Returns whether the kernel and {@code iptables} know this rule. No packet reaches it. */
    static boolean accepts(List<String> rule) {
        var trial = new RuleChain(Hook.OUTPUT);
        try {
            return tried(List.of("-N", trial.name)) && tried(trial.with("-A", rule));
        } finally {
            remove(trial.name);
        }
    }

    void prepend(List<String> rule) {
        create();
        change(with("-I", rule));
    }

    void append(List<String> rule) {
        create();
        change(with("-A", rule));
    }

    /** Removing a rule that does not exist is not an error. */
    void delete(List<String> rule) {
        if (exists) tried(with("-D", rule));
    }

    void clear() {
        if (exists) change(List.of("-F", name));
    }

    @Override
    public void close() {
        if (exists) remove(name);
        exists = false;
    }

    private List<String> with(String change, List<String> rule) {
        return Stream.concat(Stream.of(change, name), rule.stream()).toList();
    }

    private void create() {
        if (exists) return;
        removeLeftovers();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        change(List.of("-N", name));
        exists = true;
        change(hook.jump("-I", name));
    }

    /** Removes chains of test processes that were killed. */
    private static void removeLeftovers() {
        var chains = NAMES.matcher(SystemCommand.run(iptables(List.of("-S"))));
        while (chains.find())
            if (ProcessHandle.of(Long.parseLong(chains.group(2))).isEmpty()) remove(chains.group(1));
    }

    private static void remove(String chain) {
        for (var hook : Hook.values()) tried(hook.jump("-D", chain));
        tried(List.of("-F", chain));
        tried(List.of("-X", chain));
    }

    private static void change(List<String> arguments) {
        SystemCommand.run(iptables(arguments));
    }

    private static boolean tried(List<String> arguments) {
        return SystemCommand.succeeds(iptables(arguments));
    }

    private static String[] iptables(List<String> arguments) {
        return Stream.concat(Stream.of("iptables", "-w"), arguments.stream()).toArray(String[]::new);
    }
}
