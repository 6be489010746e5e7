package dev.parvi.sharding.threads;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * The thread pool that runs entities, and with them the code of their authors, except for the tasks that {@link NodeThreads} can run at
 * once. Code that blocks delays other entities only briefly while the pool is below its maximum size.
 */
final class EntityThreads extends WatchedThreads {
    EntityThreads(int usual, int most, ThreadFactory factory, Scheduler scheduler) {
        super(usual, most, factory, scheduler);
    }

    @Override
    public void execute(Runnable task) {
        if (!NodeThreads.runNext(task)) super.execute(task);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        onCodeBegun();
    }

    @Override
    protected void afterExecute(Runnable task, Throwable failure) {
        onCodeEnded();
    }

    /** Creates the pool. Pekko instantiates this class by its name in the dispatcher configuration. */
    static final class Configurator extends ExecutorServiceConfigurator {
        private final int most;
        private final Scheduler scheduler;

        Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            this.most = ThreadSettings.threadsMax(prerequisites.settings().config());
            this.scheduler = prerequisites.scheduler();
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
            return () -> new EntityThreads(processors(), most, named(factory, id), scheduler);
        }
    }
}
