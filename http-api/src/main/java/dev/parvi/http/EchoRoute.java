package dev.parvi.http;

import dev.parvi.http.admission.Client;
import dev.parvi.http.exchange.RequestPath;
import java.util.function.BiFunction;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import scala.concurrent.Future;
import scala.concurrent.Future$;

/** Returns the bodies of requests to {@code /echo}, so that benchmarks can measure the server without an entity. */
record EchoRoute(RequestHandler next) implements BiFunction<HttpRequest, Client, Future<HttpResponse>> {
    private static final HttpResponse OK = (HttpResponse) org.apache.pekko.http.javadsl.model.HttpResponse.create();

    @Override
    public Future<HttpResponse> apply(HttpRequest request, Client client) {
        return RequestPath.firstSegment(request.uri().path()).equals("echo")
                ? Future$.MODULE$.successful(
                        new HttpResponse(OK.status(), OK.headers(), request.entity(), OK.protocol()))
                : next.apply(request, client);
    }
}
