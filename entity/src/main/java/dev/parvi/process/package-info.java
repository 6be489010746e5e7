/**
 * Processes: functions that run to their end exactly once. Describe a process in a {@code .proto} file, and write the method {@code run} of the
 * generated class:
 *
 * <pre>{@code
 * protected WireResult run(WireRequest request, ProcessContext process) {
 *     var accounts = AccountClient.blocking(process);
 *     var deposit = DepositRequest.newBuilder().setAmount(request.getAmount()).build();
 *     accounts.withdraw(request.getFrom(), WithdrawRequest.newBuilder().setAmount(request.getAmount()).build());
 *     process.onFailure(() -> accounts.deposit(request.getFrom(), deposit));
 *     accounts.deposit(request.getTo(), deposit);
 *     return WireResult.getDefaultInstance();
 * }
 * }</pre>
 *
 * <p>After a wait or a crash, Parvi replays the function, and each earlier call returns its recorded outcome. So make all calls through the {@link
 * dev.parvi.process.ProcessContext}.
 */
@NullMarked
package dev.parvi.process;

import org.jspecify.annotations.NullMarked;
