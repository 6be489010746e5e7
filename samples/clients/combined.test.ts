// Concurrent calls, against the same node as clients.test.ts.
import assert from "node:assert/strict";
import { type IncomingHttpHeaders, type ServerResponse, createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { OutcomeUnknownError, connect } from "@parvi/client";
import type { paths } from "./generated/api";

const { PARVI_URL: url = "", TELLER: teller = "", BOB: bob = "" } = process.env;
type Parvi = ReturnType<typeof connect<paths>>;

const of = (id: string) => ({ params: { path: { id } } });
const deposit = (parvi: Parvi, id: string, more = {}) => parvi.POST("/account/{id}/deposit", { ...of(id), body: { amount: "5" }, ...more });
const times = <T>(count: number, call: (n: number) => Promise<T>) => Promise.all(Array.from({ length: count }, (_, n) => call(n)));

interface Seen {
  path: string;
  headers: IncomingHttpHeaders;
  calls: { id: string; rpc: string; key?: string; timeoutMillis?: number; traceparent?: string }[];
}

interface Faults {
  /** Responds to a batch in place of the node, and returns whether it has. */
  refuse?: (response: ServerResponse, seen: Seen) => unknown;
  /** Gets the outcome of each call, and the function that passes it on. */
  onOutcome?: (id: string, pass: () => void, response: ServerResponse) => unknown;
}

/** A slow node refuses some calls, and the client repeats them alone. */
const isBusy = (status: unknown) => status === 429 || status === 503 || status === 504;

/** Returns a client behind a proxy that records the requests, except the repetitions that a busy node has asked for. */
async function observed({ refuse, onOutcome = (_, pass) => pass() }: Faults = {}) {
  const requests: Seen[] = [];
  const keysToRepeat = new Set<unknown>();
  const server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    const { url: path = "", method, headers } = request;
    const seen: Seen = { path, headers, calls: path === "/_batch" ? JSON.parse(String(body)).calls : [] };
    const key = headers["idempotency-key"];
    if (!key || !keysToRepeat.has(key)) requests.push(seen);
    if (path === "/_batch" && refuse?.(response, seen)) return;
    // The client takes a slow response to its empty batch as a refusal, and a test must not depend on speed.
    if (path === "/_batch" && seen.calls.length === 0) return void response.end('{"outcomes":[\n]}\n');
    forward(url + path, { method, headers }, async (answer) => {
      if (isBusy(answer.statusCode)) keysToRepeat.add(key);
      response.writeHead(answer.statusCode ?? 0, answer.headers);
      if (path !== "/_batch" || answer.statusCode !== 200) return void answer.pipe(response);
      const held = [];
      for await (const line of createInterface(answer)) {
        const pass = () => response.write(`${line}\n`);
        const call = seen.calls[Number(/^\{"index":(\d+)/.exec(line)?.[1])];
        if (call && isBusy(JSON.parse(line.replace(/,$/, "")).status)) keysToRepeat.add(call.key);
        held.push(call ? onOutcome(call.id, pass, response) : pass());
      }
      await Promise.all(held);
      response.end();
    }).end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve).unref());
  const parvi = connect<paths>({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, token: () => teller });
  const batches = () => requests.filter(({ calls }) => calls.length > 0);
  const alone = () => requests.filter(({ path }) => path !== "/_batch").map(({ path }) => path);
  return { parvi, requests, batches, alone };
}

test("concurrent calls share requests, and a lone call does not", async () => {
  const { parvi, requests, batches, alone } = await observed();
  await deposit(parvi, "many");
  assert.equal(requests.length, 1);

  const results = await times(300, () => deposit(parvi, "many"));

  assert.equal(new Set(results.map(({ data }) => data?.balance)).size, 300);
  assert.deepEqual(batches().map(({ calls }) => calls.length).sort(), [256, 44]);
  assert.equal(alone().length, 1);
  assert.equal((await parvi.GET("/account/{id}", of("many"))).data?.balance, "1505");
});

test("a combined call has the data, error and headers that it has alone", async () => {
  const { parvi, batches } = await observed();
  const keyed = (key: string, headers = {}) => ({ headers: { "Idempotency-Key": key, ...headers } });
  const id = 'same ä,"reply":%';
  await deposit(parvi, id, keyed("first"));
  const deletion = () => parvi.DELETE("/playback/{id}", { ...of("tom"), ...keyed("last") });
  await parvi.POST("/playback/{id}/watch", { ...of("tom"), body: { titleId: "t", positionSeconds: 60, lengthSeconds: 600 } });
  assert.equal((await deletion()).response.status, 204);
  const calls = [
    deletion,
    () => deposit(parvi, id, keyed("first")),
    () => deposit(parvi, id, { ...keyed("first"), body: { amount: "6" } }),
    () => deposit(parvi, id, { ...keyed("negative"), body: { amount: "-1" } }),
    () => deposit(parvi, id, { ...keyed("misspelt"), body: { amont: "1" } }),
    () => deposit(parvi, id, keyed("outdated", { "If-Match": '"7"' })),
    () => deposit(parvi, id, keyed("lenient", { "Min-Revision": "0" })),
    () => deposit(parvi, "a/b", keyed("slash")),
    () => parvi.POST("/account/{id}/withdraw", { ...of(id), ...keyed("denied"), body: { amount: "1" } }),
    () => parvi.GET("/account/{id}", of(id)),
    () => parvi.GET("/account/{id}/get", { ...of(id), headers: { "Min-Revision": "9" } }),
    () => parvi.POST("/account/{id}/get", { ...of(id), body: {} }),
    () => parvi.GET("/account/{id}/deposit" as "/account/{id}", of(id)),
    // This rpc has a custom path.
    () => parvi.GET("/playback/{id}/resume" as "/playback/{id}", of("tom")),
  ];
  const shown = ({ response, ...result }: { response: Response }) => {
    const { date, ...headers } = Object.fromEntries(response.headers);
    return { ...result, status: response.status, headers, hasDate: Boolean(date) };
  };
  const expected = [];
  // With middleware, a call takes the way through openapi-fetch.
  const middleware = { onRequest() {} };
  parvi.use(middleware);
  for (const call of calls) expected.push(shown(await call()));
  parvi.eject(middleware);

  for (const [at, call] of calls.entries()) assert.deepEqual(shown(await call()), expected[at]);
  assert.deepEqual((await Promise.all(calls.map((call) => call()))).map(shown), expected);
  assert.equal(batches()[0]?.calls.length, calls.length);
});

test("only calls with one token share a request, and each keeps its time and trace", async () => {
  const { parvi, batches } = await observed();
  const traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  const as = (token: string) => ({ headers: { Authorization: `Bearer ${token}` } });

  const results = await Promise.all([
    deposit(parvi, "timed", { headers: { "Request-Timeout": "20.5", traceparent } }),
    deposit(parvi, "timed", { headers: { "Request-Timeout": "40" } }),
    ...[bob, "invalid"].flatMap((token) => [deposit(parvi, "timed", as(token)), parvi.GET("/account/{id}", { ...of("bob"), ...as(token) })]),
  ]);

  assert.deepEqual(results.map(({ response }) => response.status), [200, 200, 403, 200, 401, 401]);
  assert.match(results[5]?.response.headers.get("WWW-Authenticate") ?? "", /invalid_token/);
  const timed = batches().find(({ headers }) => headers.authorization === `Bearer ${teller}`);
  assert.equal(timed?.headers["request-timeout"], "40");
  assert.deepEqual(timed.calls.map((call) => [call.timeoutMillis, call.traceparent]), [[20_500, traceparent], [40_000, undefined]]);
});

test("a slow or cancelled call holds back no other", async () => {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const { parvi } = await observed({ onOutcome: (id, pass) => (id === "slow" ? released.then(pass) : pass()) });
  const cancel = new AbortController();
  const slow = [];
  // More requests than lanes, and most calls in each are slow.
  for (let round = 1; round <= 4; round++) {
    slow.push(times(3, () => deposit(parvi, "slow")));
    const cancelled = round === 4 && assert.rejects(deposit(parvi, "slow", { signal: cancel.signal }), OutcomeUnknownError);
    assert.equal((await deposit(parvi, "fast")).data?.balance, String(5 * round));
    if (cancelled) cancel.abort();
    await cancelled;
  }

  release();
  assert.ok((await Promise.all(slow)).flat().every(({ data }) => data));
});

test("the request of cancelled calls ends", async () => {
  const cancel = new AbortController();
  let isClosed = false;
  const { parvi } = await observed({ refuse: (response, { calls }) => calls.length > 0 && (response.on("close", () => (isClosed = true)), cancel.abort("enough"), true) });

  await times(20, () => assert.rejects(parvi.GET("/account/{id}", { ...of("a"), signal: cancel.signal }), (reason) => reason === "enough"));
  while (!isClosed) await sleep(10);
});

test("calls whose outcomes are lost repeat alone, and take effect once", async () => {
  const { parvi, alone } = await observed({ onOutcome: (_id, _pass, response) => response.destroy() });

  const results = await times(10, (n) => deposit(parvi, `lost-${n}`));

  assert.deepEqual(results.map(({ data }) => data?.balance), Array(10).fill("5"));
  assert.equal(alone().length, 10);
});

test("without batches, calls go alone and their rejections stay definite", async () => {
  const refusals: Faults["refuse"][] = [
    (response) => response.writeHead(404, { "content-type": "application/problem+json" }).end('{"code":"unknown-type","retryable":false}'),
    (response) => response.writeHead(200).end("<html>"),
    (response) => response.writeHead(502).end(),
    (response) => response.destroy(),
    (response, { calls }) => calls.length > 0 && response.writeHead(413).end(),
  ];
  for (const refuse of refusals) {
    const { parvi, requests, alone } = await observed({ refuse });
    const rejected = () => times(5, async () => (await deposit(parvi, "none", { body: { amount: "-1" } })).response.status);

    assert.deepEqual(await rejected(), Array(5).fill(422));
    const before = requests.length;
    await rejected();
    assert.deepEqual([requests.length - before, alone().length], [5, 10]);
  }
});

test("calls that a batch cannot express go alone", async () => {
  const { parvi, requests, batches } = await observed();
  const options = [{ headers: { "X-Tenant": "a" } }, { credentials: "include" }, { parseAs: "text" }, { middleware: [] }, { body: { amount: "0".repeat(20_000) } }];

  await Promise.all(options.flatMap((more) => [deposit(parvi, "odd", more), deposit(parvi, "odd", more)]));
  await times(2, () => parvi.GET("/account/{id}/events", of("odd")));
  await times(2, () => parvi.GET("/account/{id}", of("events")));
  await times(2, () => parvi.GET("/account/{id}", { params: { path: { id: "odd" }, query: { a: 1 } as never } }));
  const openTelemetry = Symbol.for("opentelemetry.js.api.1");
  Reflect.set(globalThis, openTelemetry, { propagation: {} });
  await times(2, () => deposit(parvi, "odd")).finally(() => Reflect.deleteProperty(globalThis, openTelemetry));
  assert.deepEqual(requests.filter(({ path }) => path === "/_batch"), []);

  // Only the node knows that this path waits for a process.
  const run = (n: number) => parvi.POST("/wire/{id}/run", { ...of(`alone-${n}`), headers: { Authorization: `Bearer ${bob}` }, body: { from: "bob", to: "carl", amount: "900" } });
  for (const first of [0, 2]) for (const { response } of await times(2, (n) => run(first + n))) assert.equal(response.headers.get("Process-Ended"), "true");
  assert.equal(batches().length, 1);
});
