package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.client.ClientOptions;
import dev.parvi.client.Event;
import dev.parvi.client.ParviClient;
import dev.parvi.client.RejectedException;
import dev.parvi.samples.bank.AccountHttpClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.WithdrawRequest;
import dev.parvi.samples.bookings.AvailabilityRequest;
import dev.parvi.samples.bookings.Booking;
import dev.parvi.samples.bookings.ConfirmRequest;
import dev.parvi.samples.bookings.HoldRequest;
import dev.parvi.samples.bookings.RoomHttpClient;
import dev.parvi.samples.playback.ForgetRequest;
import dev.parvi.samples.playback.PlaybackEvent;
import dev.parvi.samples.playback.PlaybackHttpClient;
import dev.parvi.samples.playback.Progress;
import dev.parvi.samples.playback.ResumeRequest;
import dev.parvi.samples.playback.WatchRequest;
import dev.parvi.samples.rides.AcceptRequest;
import dev.parvi.samples.rides.DriverEvent;
import dev.parvi.samples.rides.DriverHttpClient;
import dev.parvi.samples.rides.GetRequest;
import dev.parvi.samples.rides.MoveRequest;
import dev.parvi.samples.rides.OfferRequest;
import dev.parvi.samples.rides.Position;
import dev.parvi.samples.transfers.StartRequest;
import dev.parvi.samples.transfers.TransferHttpClient;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Caller;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the samples on a real node with the generated HTTP clients. */
@Timeout(TEST_SECONDS_MAX)
final class SamplesOverHttpIT {
    private static final String CALLER = "X-Auth-User";
    private static final Caller TESTER = Caller.of("tester", "teller", "reception");
    private static final List<ParviClient> CLIENTS = new CopyOnWriteArrayList<>();

    @TempDir
    static Path data;

    private static TestCluster cluster;
    private static TestNode node;
    private static ParviClient parvi;

    @BeforeAll
    static void start() {
        var settings = new ArrayList<>(List.of("--set", "parvi.http.principal-header=" + CALLER));
        Caller.settings(data).forEach((key, value) -> settings.addAll(List.of("--set", key + '=' + value)));
        cluster = TestCluster.startInOneJvm(data, 2, settings);
        node = cluster.node("A");
        parvi = signedIn(TESTER);
    }

    @AfterAll
    static void stop() {
        CLIENTS.forEach(ParviClient::close);
        cluster.close();
    }

    @Test
    void one_of_ten_concurrent_holds_succeeds() throws InterruptedException {
        var room = RoomHttpClient.of(parvi, "lakeview-2");
        var guests = Executors.newFixedThreadPool(10);
        try {
            var holds = IntStream.range(0, 10)
                    .mapToObj(guest -> CompletableFuture.supplyAsync(() -> isHeld(room, "b" + guest), guests))
                    .toList();
            assertThat(holds.stream().filter(CompletableFuture::join)).hasSize(1);
        } finally {
            guests.shutdown();
            assertThat(guests.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        }
        var free = room.availability(AvailabilityRequest.newBuilder()
                        .setFirstNight("2026-06-30")
                        .setNights(3)
                        .build())
                .send();
        assertThat(free.value().getNightsList()).containsExactly("2026-06-30", "2026-07-02");
    }

    @Test
    void a_hold_is_confirmed_at_the_expected_revision() {
        var room = RoomHttpClient.of(parvi, "lakeview-3");
        var held = room.hold(hold("b1")).send();
        assertThat(held.value().hasHeldUntil()).isTrue();

        var confirmed = room.confirm(
                        ConfirmRequest.newBuilder().setBookingId("b1").build())
                .ifRevision(held.revision())
                .send();

        assertThat(confirmed.value())
                .isEqualTo(Booking.newBuilder()
                        .setBookingId("b1")
                        .setFirstNight("2026-07-01")
                        .setNights(1)
                        .build());
        assertThatThrownBy(() -> room.hold(hold("b1")).send())
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        refused -> assertThat(refused.problem().fields().get(0).name())
                                .isEqualTo("booking_id"));
    }

    @Test
    void free_nights_are_never_a_304_because_holds_expire() throws IOException, InterruptedException {
        RoomHttpClient.of(parvi, "lakeview-4").hold(hold("b1")).send();

        for (var each : cluster.nodes()) {
            var path = "/room/lakeview-4/availability?firstNight=2026-07-01&nights=1";
            var answer = send(request(each, path).header("If-None-Match", "\"1\""));
            assertThat(answer.statusCode()).as(each.url()).isEqualTo(200);
            assertThat(answer.headers().firstValue("Cache-Control")).contains("no-store");
            assertThat(answer.headers().firstValue("ETag")).contains("\"1\"");
        }
    }

    @Test
    void the_principal_reaches_the_entity_from_each_node() throws IOException, InterruptedException {
        var path = "/account/carol/deposit";
        for (var each : cluster.nodes())
            send(request(each, path)
                    .POST(BodyPublishers.ofString("{\"amount\":1}"))
                    .setHeader(CALLER, "carol"));

        var history = TestNode.send("GET", node.managementUrl() + "/history/account/carol", "")
                .body();
        assertThat(history.split("\"principal\":\"carol\"", -1)).as(history).hasSize(3);
    }

    private static ParviClient signedIn(Caller caller) {
        var client = ParviClient.connect(ClientOptions.of(URI.create(node.url())), caller::token);
        CLIENTS.add(client);
        return client;
    }

    private static ParviClient clientOf(String principal) {
        return ParviClient.connect(ClientOptions.of(URI.create(node.url())).withHeader(CALLER, principal));
    }

    private static HttpRequest.Builder request(TestNode node, String path) {
        return HttpRequest.newBuilder(URI.create(node.url() + path)).setHeader(CALLER, "tester");
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void only_the_owner_pays_and_consumers_are_subject_to_no_rule() {
        var start = StartRequest.newBuilder()
                .setFrom("dora")
                .setTo("emil")
                .setAmount(30)
                .build();
        var withdraw = WithdrawRequest.newBuilder().setAmount(10).build();
        AccountHttpClient.of(parvi, "dora")
                .deposit(DepositRequest.newBuilder().setAmount(100).build())
                .send();
        assertRefused(
                () -> AccountHttpClient.of(parvi, "dora").withdraw(withdraw).send());
        assertRefused(() -> TransferHttpClient.of(parvi, "t1").start(start).send());

        try (var dora = clientOf("dora");
                var emil = clientOf("emil")) {
            assertThat(AccountHttpClient.of(dora, "dora")
                            .withdraw(withdraw)
                            .send()
                            .value()
                            .getBalance())
                    .isEqualTo(90);
            TransferHttpClient.of(dora, "t1").start(start).send();
            var account = AccountHttpClient.of(emil, "emil");
            Awaitility.await()
                    .atMost(WAIT_MAX)
                    .until(() -> account.get(dev.parvi.samples.bank.GetRequest.getDefaultInstance())
                                    .send()
                                    .value()
                                    .getBalance()
                            == 30);
        }
    }

    @Test
    void a_key_belongs_to_its_caller_and_each_caller_has_its_own_key_of_a_webhook() throws Exception {
        var hooked = "parvi-webhook-" + System.currentTimeMillis() + "-" + "0".repeat(32) + "-fee";
        assertThat(deposit("tester", "/account/fred/deposit", "1")).contains("\"balance\":\"5\"");

        for (var path : List.of("/account/fred/deposit", "/bank.v1.Account/Deposit"))
            assertThat(deposit("fred", path, "1")).contains("belongs to another caller");
        assertThat(outcomeForFred("1")).contains("key-reused").doesNotContain("balance");

        assertThat(deposit("tester", "/account/fred/deposit", hooked)).contains("\"balance\":\"10\"");
        assertThat(outcomeForFred(hooked)).contains("unknown-key");
        assertThat(deposit("fred", "/account/fred/deposit", hooked)).contains("belongs to another caller");
        for (var n = 0; n < 2; n++)
            assertThat(deposit("fred", "/account/fred/withdraw", hooked)).contains("\"balance\":\"5\"");
        assertThat(outcomeForFred(hooked)).contains("\"balance\":\"5\"");
    }

    /** Sends it through both nodes, of which only one has the entity. */
    private static String deposit(String caller, String path, String key) throws IOException, InterruptedException {
        var bodies = new ArrayList<String>();
        for (var name : List.of("A", "B")) {
            var request = request(cluster.node(name), path)
                    .setHeader(CALLER, caller)
                    .headers("Idempotency-Key", key, "Content-Type", "application/json");
            if (caller.equals("tester")) request.header("Authorization", "Bearer " + TESTER.token());
            if (!path.startsWith("/account")) request.header("parvi-id", "fred");
            bodies.add(send(request.POST(BodyPublishers.ofString("{\"amount\":5}")))
                    .body());
        }
        assertThat(bodies.get(1)).isEqualTo(bodies.get(0));
        return bodies.get(0);
    }

    private static String outcomeForFred(String key) throws IOException, InterruptedException {
        return send(request(node, "/account/fred/commands/" + key).setHeader(CALLER, "fred"))
                .body();
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        refused -> assertThat(refused.problem().code()).isEqualTo("permission-denied"));
    }

    @Test
    void a_driver_is_offered_a_ride_as_an_event() {
        var driver = DriverHttpClient.of(signedIn(Caller.of("d1", "dispatcher")), "d1");
        var here = Position.newBuilder()
                .setLatitude(61.5)
                .setLongitude(-23.8)
                .setSequence(1)
                .build();
        var app = new NextEvent<DriverEvent>();
        driver.eventsAfter(1).subscribe(app);

        driver.move(MoveRequest.newBuilder().setPosition(here).build()).send();
        driver.offer(OfferRequest.newBuilder().setRideId("r1").build()).send();
        var offered = app.event().value().getOffered();
        driver.accept(AcceptRequest.newBuilder().setRideId(offered.getRideId()).build())
                .send();

        var status = driver.get(GetRequest.getDefaultInstance()).send();
        assertThat(status.value().getCurrentRideId()).isEqualTo("r1");
        assertThat(status.value().getPosition()).isEqualTo(here);
        assertThat(status.revision()).isEqualTo(3);
    }

    @Test
    void a_viewer_resumes_at_the_last_position() {
        var viewer = PlaybackHttpClient.of(signedIn(Caller.of("v1")), "v1");
        for (var at : List.of(60, 61, 600))
            viewer.watch(WatchRequest.newBuilder()
                            .setTitleId("t1")
                            .setPositionSeconds(at)
                            .setLengthSeconds(3600)
                            .build())
                    .sendAsync()
                    .join();

        var progress = viewer.resume(ResumeRequest.newBuilder().setTitleId("t1").build())
                .send();
        assertThat(progress.value().getPositionSeconds()).isEqualTo(600);
        assertThat(progress.revision()).as("a step of a second is not stored").isEqualTo(2);
    }

    @Test
    void a_title_has_a_custom_path() throws IOException, InterruptedException {
        var viewer = PlaybackHttpClient.of(signedIn(Caller.of("v3")), "v3");
        for (var title : List.of("t/1", "t2"))
            viewer.watch(WatchRequest.newBuilder()
                            .setTitleId(title)
                            .setPositionSeconds(60)
                            .setLengthSeconds(3600)
                            .build())
                    .send();

        var seen = send(request(node, "/v1/viewers/v3/titles/t%2F1").setHeader(CALLER, "v3"));
        assertThat(seen.body()).contains("\"titleId\":\"t/1\",\"positionSeconds\":60");
        var forget = viewer.forget(ForgetRequest.newBuilder().setTitleId("t/1").build());
        assertThat(forget.send().value().getTitlesList())
                .extracting(Progress::getTitleId)
                .containsExactly("t2");
        assertThat(forget.send().isReplayed()).isTrue();
        assertThat(send(request(node, "/playback/v3/forget").POST(BodyPublishers.ofString("{}")))
                        .body())
                .contains("Forget of playback is found at DELETE /v1/viewers/{id}/titles/{title_id}");
    }

    @Test
    void a_viewer_can_be_deleted() {
        var viewer = PlaybackHttpClient.of(signedIn(Caller.of("v2")), "v2");
        var watch = WatchRequest.newBuilder().setTitleId("t1").setLengthSeconds(3600);
        viewer.watch(watch.setPositionSeconds(60).build()).send();

        var deletion = viewer.delete();
        assertThat(deletion.send().revision()).isEqualTo(2);
        assertThat(deletion.send().isReplayed()).isTrue();

        assertThatThrownBy(
                        () -> viewer.watch(watch.setPositionSeconds(90).build()).send())
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        rejected -> assertThat(rejected.problem().code()).isEqualTo("deleted"));
        var left = new NextEvent<PlaybackEvent>();
        viewer.eventsAfter(0).subscribe(left);
        assertThat(left.event().isDeleted()).isTrue();
    }

    private static boolean isHeld(RoomHttpClient room, String booking) {
        try {
            room.hold(hold(booking)).send();
            return true;
        } catch (RejectedException taken) {
            assertThat(taken.problem().code()).isEqualTo("failed-precondition");
            return false;
        }
    }

    private static HoldRequest hold(String booking) {
        return HoldRequest.newBuilder()
                .setBookingId(booking)
                .setFirstNight("2026-07-01")
                .setNights(1)
                .build();
    }

    /** A subscriber that waits for one event and then cancels. */
    private static final class NextEvent<E> implements Flow.Subscriber<Event<E>> {
        private final CompletableFuture<Event<E>> next = new CompletableFuture<>();

        Event<E> event() {
            return next.orTimeout(120, TimeUnit.SECONDS).join();
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(Event<E> event) {
            next.complete(event);
        }

        @Override
        public void onError(Throwable failure) {
            next.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}
    }
}
