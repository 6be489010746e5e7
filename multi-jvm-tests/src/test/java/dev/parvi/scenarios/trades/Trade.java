package dev.parvi.scenarios.trades;

import dev.parvi.entity.Rejection;
import dev.parvi.entity.Settings;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.samples.auctions.AuctionClient;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.samples.wires.WireClient;
import dev.parvi.samples.wires.WireRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Moves a random price from the account {@code from-ID} to {@code to-ID}, and fees to {@code fee-ID} and {@code tax-ID}. */
public final class Trade extends TradeProcess {
    /** Three in {@code all}, and one for each of two auctions. */
    public static final int FEES = 5;

    public static final int PRICE_MAX = 100_000;

    /** Released data has trades that wait, and these must not time out. */
    private static final Duration APPROVAL_WAIT = Duration.ofDays(36_500);

    private final Duration approvalWait;
    private final HttpClient http = HttpClient.newHttpClient();
    private final URI provider;

    /** The function has a bug for a process while this folder has a file with its id. */
    private final Path bugs;

    public Trade(Settings settings) {
        this.provider = settings.uri("trade.provider");
        this.approvalWait = settings.duration("trade.approval-wait", APPROVAL_WAIT);
        this.bugs = Path.of(settings.string("trade.bugs"));
    }

    @Override
    protected TradeResult run(TradeRequest request, ProcessContext process) {
        if (request.getRuns() > 0) return chargeInRuns(request.getRuns(), process);
        if (request.getWaitsFirst() && awaitApprove(process, approvalWait).isEmpty())
            throw new IllegalStateException("the test approves each trade");
        var id = process.id();
        var price = 1 + process.random().nextInt(PRICE_MAX);
        var accounts = AccountClient.blocking(process);
        accounts.withdraw("from-" + id, withdrawal(FEES));
        process.onFailure(() -> accounts.deposit("from-" + id, deposit(FEES)));
        process.onFailure(() -> process.step("refund", key -> call(id, "1/refund", key, price)));
        process.step("charge", key -> call(id, "1/charge", key, price));
        if (Files.exists(bugs.resolve(id))) throw new IllegalStateException("a bug");
        payFees(process);
        process.sleep(Duration.ofMillis(100));
        var wires = WireClient.blocking(process);
        process.onFailure(() -> wires.run("back-" + id, wire("to-" + id, "from-" + id, price)));
        wires.run(id, wire("from-" + id, "to-" + id, price));
        if (request.getWaits() && awaitApprove(process, approvalWait).isEmpty())
            throw new IllegalStateException("the test approves each trade");
        var tip = process.random().nextLong();
        process.step("charge", key -> call(id, "2/charge", key, tip));
        if (request.getRejects()) throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "sold out");
        return TradeResult.getDefaultInstance();
    }

    private TradeResult chargeInRuns(int left, ProcessContext process) {
        // Only a process that the released commit has begun may repeat an input after its approvals.
        process.step(
                "charge",
                process.id().equals("old") ? left % 2 : left,
                key -> call(process.id(), left + "/charge", key, 0));
        if (awaitApprove(process, approvalWait).isEmpty() || left == 1) return TradeResult.getDefaultInstance();
        return process.continueWith(TradeRequest.newBuilder().setRuns(left - 1).build());
    }

    private static void payFees(ProcessContext process) {
        var accounts = AccountClient.of(process);
        var fee = "fee-" + process.id();
        process.all(
                List.of(fee, fee, "tax-" + process.id()),
                account -> accounts.deposit(account, deposit(1))
                        .thenRun(() ->
                                process.onFailure(() -> accounts.blocking().withdraw(account, withdrawal(1)))));
        var lots = AuctionClient.of(process).list().where("sale.seller", "bob");
        process.forEach(lots, lot -> accounts.deposit(fee, deposit(1)));
        process.onFailure(() -> process.forEach(lots, lot -> accounts.withdraw(fee, withdrawal(1))));
    }

    private void call(String id, String step, String key, long number) throws IOException, InterruptedException {
        var body = HttpRequest.BodyPublishers.ofString(id + "/" + step + " " + key + " " + number);
        var status = http.send(
                        HttpRequest.newBuilder(provider).POST(body).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
        if (status == 402) throw new StepFailed("declined");
        if (status != 200) throw new IOException("the provider has answered " + status);
    }

    private static WireRequest wire(String from, String to, long amount) {
        return WireRequest.newBuilder()
                .setFrom(from)
                .setTo(to)
                .setAmount(amount)
                .build();
    }

    private static DepositRequest deposit(long amount) {
        return DepositRequest.newBuilder().setAmount(amount).build();
    }

    private static WithdrawRequest withdrawal(long amount) {
        return WithdrawRequest.newBuilder().setAmount(amount).build();
    }
}
