package dev.parvi.testkit.cluster;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Fills the heap of another JVM through the attach API. Every node has the agent class on its class path, so the agent's jar is empty. */
final class HeapAgent {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int SMALL_CHUNK_BYTES = 16;

    private HeapAgent() {}

    /**
     * @param folder the folder for the jar, which must remain because the other JVM reads it
     */
    static void exhaust(long pid, Path folder) throws IOException {
        var jar = folder.resolve("heap-agent.jar").toAbsolutePath();
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(new Attributes.Name("Agent-Class"), Agent.class.getName());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        try {
            var machine = VirtualMachine.attach(Long.toString(pid));
            machine.loadAgent(jar.toString());
            machine.detach();
        } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException refused) {
            throw new IOException("the JVM does not accept agents", refused);
        }
    }

    /** Runs in the other JVM. */
    public static final class Agent {
        private Agent() {}

        public static void agentmain(String nothing) {
            var thread = new Thread(Agent::takeAll, "heap-agent");
            thread.setDaemon(true);
            thread.start();
        }

        private static void takeAll() {
            var taken = new ArrayList<byte[]>();
            for (var size = CHUNK_BYTES; size >= SMALL_CHUNK_BYTES; ) {
                try {
                    taken.add(new byte[size]);
                } catch (OutOfMemoryError full) {
                    size /= 2;
                }
            }
            while (!taken.isEmpty()) {
                try {
                    Thread.sleep(Long.MAX_VALUE);
                } catch (InterruptedException ignored) {
                    Thread.onSpinWait();
                }
            }
        }
    }
}
