/**
 * Runs a {@link dev.parvi.node.ParviNode} inside an application of Spring Boot. Annotate each entity, process and consumer with {@code @Component},
 * and inject the generated clients into your beans:
 *
 * <pre>{@code
 * ShopController(CheckoutClient checkouts) {
 *     this.checkouts = checkouts;
 * }
 * }</pre>
 *
 * <p>The node is not a bean, and starts after all beans exist. Any bean may therefore depend on a client, including the consumers that the node
 * needs. In a consumer or process, send commands through its context instead: an injected client refuses them, because each delivery would repeat them.
 *
 * <p>One jar serves Boot 4 and 3.5. They differ in the packages of health indicators and of Jackson, so each of these has two small adapters, and
 * only the one whose library is present is loaded.
 *
 * <p><b>Aspects.</b> If an aspect such as {@code @Retryable} calls a method again, the method's commands still take effect once:
 *
 * <ul>
 *   <li>The method of a consumer runs again if it has only read the event and its state. It does not run again if it has used its context for more,
 *       such as a command or a step. If the first call has failed, the event then fails and the node retries it, whatever the aspect returns.
 *   <li>The method {@code run} of a process does not run again. Remove the annotation, because the aspect mistakes each wait for a failure, and
 *       delays the process by its backoff.
 *   <li>A Kafka handler runs again. A command that the first call has sent gets its first outcome. If the second call sends that entity a different
 *       command, the call fails.
 * </ul>
 *
 * <p>Parvi sees only Spring's proxies around the methods that the node calls. So a repeated command is applied again under a {@code RetryTemplate},
 * in another {@code @Retryable} bean that gets the context, and under an aspect that is woven into the class or calls the bean instead of
 * {@code proceed}.
 *
 * <p>If an aspect swallows an exception, or wraps a {@code Rejection}, Parvi throws the original exception again. So the event or record fails, and a
 * process is held or runs its compensations. To ignore a failure, catch it in the method. A fallback such as {@code @Recover} counts only after the
 * aspect has retried a Kafka handler, or a consumer that has not used its context.
 *
 * <p>In your own aspects, keep transactions and retries separate, as Spring does. An aspect that does both can hide a failed commit, and the event
 * then counts as handled. Call {@code proceed} before the aspect returns, and for a process on the same thread. Spring may warn that CGLIB cannot
 * proxy final methods, such as {@code deliver} and {@code type}. These warnings are harmless.
 *
 * <p><b>Tests.</b> The node of a {@code @SpringBootTest} ignores the main configuration's store, cluster and receivers. But a setting always applies
 * if the test sets it, or fills a placeholder in it: in its annotations, properties or resources, by a profile that it activates, or by a system
 * property. Of the ignored settings, environment variables choose only {@code parvi.node.data}, and the store with its schema or keyspace.
 *
 * <p>Only one context at a time can use a folder or store, and a second context fails to start. Give each context its own, or use
 * {@code @DirtiesContext}.
 *
 * <p><b>Commands with the application's jar.</b> A command such as {@code parvi verify} runs the {@code main} method, but creates only the beans of
 * entities and their dependencies. {@code parvi verify} also creates the beans of processes and consumers. These beans get properties from the jar,
 * the current folder and environment variables. No server, message listener, runner or scheduled method starts.
 *
 * <p>A renamed consumer would handle all events again. The build of a Spring application does not detect that mistake, but the node refuses to start.
 */
@NullMarked
package dev.parvi.spring;

import org.jspecify.annotations.NullMarked;
