// Runs against a node with the samples and with sign-in, which the environment names.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { type ServerResponse, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { compressionGzip, createConnectTransport, createGrpcTransport, createGrpcWebTransport } from "@connectrpc/connect-node";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { OutcomeUnknownError, connect, newKey } from "@parvi/client";
import type { paths } from "./generated/api";
import { Account } from "./generated/bank/v1/account_pb";
import { accountDeposit, live } from "./generated/hey";
import { Live } from "./generated/parvi/v1/live_pb";

const { PARVI_URL: url = "", PARVI_GRPC_URL: grpcUrl = "", TELLER: teller = "", BOB: bob = "" } = process.env;
const deposit = (id: string) => ({ params: { path: { id } }, body: { amount: "5" } });

/** Forwards each request to the node, and lets the steps spoil the first responses. */
async function proxy(...steps: ((response: ServerResponse) => void)[]) {
  const server = createServer(async (request, response) => {
    const key = request.headers["idempotency-key"];
    const headers = { authorization: `Bearer ${teller}`, ...(key ? { "idempotency-key": String(key) } : {}) };
    const body = Buffer.concat(await request.toArray());
    const answer = await fetch(url + request.url, { method: "POST", headers, body });
    const text = await answer.text();
    (steps.shift() ?? (() => response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(text)))(response);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve).unref());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const problem = (status: number, code: string, retryable: boolean) => (response: ServerResponse) =>
  response.writeHead(status, { "content-type": "application/problem+json" }).end(JSON.stringify({ status, code, retryable }));

test("a command takes effect once although its responses are lost", async () => {
  const lossy = await proxy(
    (response) => response.destroy(),
    (response) => response.writeHead(502).end("bad gateway"),
    (response) => response.writeHead(200, { "content-length": 99 }).write("{", () => response.destroy()),
    problem(504, "outcome-unknown", true),
  );
  const { data } = await connect<paths>({ url: lossy }).POST("/account/{id}/deposit", deposit("ä lossy"));

  assert.equal(data?.balance, "5");
  const named = await connect<paths>({ url, token: () => teller }).GET("/account/{id}", { params: { path: { id: "events" } } });
  assert.deepEqual(named.data, { balance: "0" });
  assert.match(newKey(), /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
});

test("a batch has typed outcomes, and repeats only what is unanswered", async () => {
  const lossy = await proxy((response) => response.writeHead(200).end('{"outcomes":[\n{"index":1,"status":200,"reply":{"balance":"first"}},\n'));
  const call = (id: string, amount: string) => ({ rpc: "account/deposit", id, request: { amount } }) as const;

  const [lost, answered, rejected, read, unread] = await connect<paths>({ url: lossy }).batch([
    call("batch-a", "5"),
    call("batch-b", "5"),
    call("batch-d", "-1"),
    { rpc: "account/get", id: "batch-a" },
    { rpc: "account/get", id: "batch-c", ifRevision: "9" },
  ]);

  assert.deepEqual([lost.reply?.balance, lost.replayed], ["5", true]);
  assert.equal(answered.reply?.balance, "first");
  assert.equal(rejected.problem?.code, "outcome-unknown");
  assert.equal(unread.status, 412);
  assert.equal(read.reply?.balance, "5");
  // @ts-expect-error The request must fit the rpc.
  const [wrong] = await connect<paths>({ url, token: () => teller }).batch([{ rpc: "account/deposit", id: "a", request: { amount: true } }]);
  assert.equal(wrong?.status, 400);
});

test("a caller waits for the result of a process, and for a value", async () => {
  const parvi = connect<paths>({ url, token: () => bob });
  const wire = { params: { path: { id: "typed" } }, body: { from: "bob", to: "carl", amount: "200000" } };
  const short = connect<paths>({ url, token: () => bob, timeoutMillis: 3_000 });
  const runShortly = () => short.POST("/wire/{id}/run", { ...wire, headers: { "Request-Timeout": "0.5" } });
  // On a slow node, the short time can end before the first response. The process starts only once, so the call may be repeated.
  let running = runShortly();
  for (let n = 0; n < 20; n++) running = running.catch((error) => (error instanceof OutcomeUnknownError ? runShortly() : Promise.reject(error)));
  assert.equal((await running).response.status, 202);

  const result = parvi.POST("/wire/{id}/run", { ...wire, headers: { "Request-Timeout": "0.5" } });
  const ended = parvi.live.until<{ status: string }>("/wire/typed", ({ status }) => status !== "RUNNING");
  await connect<paths>({ url, token: () => teller }).POST("/wire/{id}/approve", { params: wire.params, body: {} });
  assert.equal((await result).error?.code, "failed-precondition");
  assert.equal((await ended).status, "REJECTED");
});

test("a rejection is definite only if no attempt may have been stored", async () => {
  const rejection = problem(409, "failed-precondition", false);
  const call = async (...steps: Parameters<typeof proxy>) =>
    connect<paths>({ url: await proxy(...steps) }).POST("/account/{id}/deposit", deposit("r"));

  assert.equal((await call(problem(503, "overloaded", true), rejection)).error?.code, "failed-precondition");
  await assert.rejects(call((response) => response.destroy(), rejection), OutcomeUnknownError);
  await assert.rejects(call(problem(422, "key-expired", false)), OutcomeUnknownError);
  const silent = connect<paths>({ url: await proxy(() => {}), timeoutMillis: 500 });
  await assert.rejects(silent.POST("/account/{id}/deposit", deposit("r")), OutcomeUnknownError);

  const parvi = connect<paths>({ url: await proxy((response) => response.destroy(), rejection, rejection) });
  const keyed = { ...deposit("r"), headers: { "Idempotency-Key": newKey() } };
  for (let n = 0; n < 2; n++) await assert.rejects(parvi.POST("/account/{id}/deposit", keyed), OutcomeUnknownError);
});

test("a watched value follows commands, and the rules follow the token", async () => {
  let token = teller;
  const parvi = connect<paths>({ url, token: () => token });
  const seen: (string | undefined)[] = [];
  await new Promise<void>((resolve) => {
    const stop = parvi.live.watch<{ balance: string }>("/account/watched", ({ value, problem }) => {
      seen.push(value?.balance ?? problem?.code);
      if (seen.length === 1) void parvi.POST("/account/{id}/deposit", deposit("watched"));
      else if (seen.length === 2) {
        token = bob;
        parvi.live.reconnect();
      } else if (problem) resolve(stop());
    });
  });

  assert.deepEqual(seen, ["0", "5", undefined, "permission-denied"]);
});

test("a watcher learns that a proxy refuses its stream, and long paths get several streams", async () => {
  const refusing = createServer((_, response) => response.writeHead(401, { "content-type": "text/html" }).end("no"));
  await new Promise<void>((resolve) => refusing.listen(0, "127.0.0.1", resolve).unref());
  const refused = connect<paths>({ url: `http://127.0.0.1:${(refusing.address() as AddressInfo).port}` });
  await assert.rejects(refused.live.until("/account/a", () => true), /has answered \/_live with 401/);

  const parvi = connect<paths>({ url, token: () => teller });
  const long = Array.from({ length: 450 }, (_, n) => `/account/${encodeURIComponent("ж".repeat(55) + n)}`);
  assert.equal((await Promise.all(long.map((path) => parvi.live.until(path, () => true)))).length, 450);
});

test("connect compresses, and sends queries by GET", async () => {
  const options = { baseUrl: url, httpVersion: "1.1", useHttpGet: true, sendCompression: compressionGzip, compressMinBytes: 0 } as const;
  const account = createClient(Account, createConnectTransport(options));
  const headers = { "parvi-id": "packed", authorization: `Bearer ${teller}` };
  await account.deposit({ amount: 5n }, { headers });
  assert.equal((await account.get({}, { headers })).balance, 5n);
});

test("the functions of hey-api have types and a stream", async () => {
  const shared = { baseUrl: url, headers: { Authorization: `Bearer ${teller}` } };
  const { data } = await accountDeposit({ ...shared, path: { id: "hey" }, body: { amount: "5" } });
  assert.equal(data?.balance, "5");

  const end = new AbortController();
  const { stream } = await live({ ...shared, query: { watch: ["/account/hey"] }, signal: end.signal });
  assert.deepEqual((await stream.next()).value, { watch: "/account/hey", revision: "1", value: { balance: "5" } });
  end.abort();
});

for (const useBinaryFormat of [true, false])
  for (const [name, transport] of Object.entries({
    connect: createConnectTransport({ baseUrl: url, httpVersion: "1.1", useBinaryFormat }),
    web: createGrpcWebTransport({ baseUrl: url, httpVersion: "1.1", useBinaryFormat }),
    grpc: createGrpcTransport({ baseUrl: grpcUrl, useBinaryFormat }),
  }))
    test(`${name} in ${useBinaryFormat ? "binary" : "JSON"} has keys, rules, details and streams`, async () => {
      const id = `${name}-${useBinaryFormat}`;
      const account = createClient(Account, transport);
      const as = (token: string, more = {}) => ({
        headers: { "parvi-id": id, ...(token && { authorization: `Bearer ${token}` }), ...more },
        timeoutMs: 20_000,
      });
      const codeOf = (call: Promise<unknown>) => call.then(() => "ok", (why) => Code[ConnectError.from(why).code]);

      let revision: string | null = null;
      const once = { ...as(teller, { "idempotency-key": "k" }), onHeader: (got: Headers) => (revision = got.get("parvi-revision")) };
      for (let n = 0; n < 2; n++) assert.equal((await account.deposit({ amount: 5n }, once)).balance, 5n);
      assert.equal(revision, "1");

      const calls = (token: string) => [account.get({}, as(token)), account.withdraw({ amount: 1n }, as(token))].map(codeOf);
      assert.deepEqual(await Promise.all([teller, bob, ""].flatMap(calls)), [
        ...["ok", "PermissionDenied"],
        ...["PermissionDenied", "PermissionDenied"],
        ...["Unauthenticated", "Unauthenticated"],
      ]);
      const invalid = await account.deposit({}, as(teller)).then(() => undefined, ConnectError.from);
      assert.deepEqual(
        invalid?.details.map((detail) => "type" in detail && detail.type),
        ["google.rpc.ErrorInfo", "google.rpc.BadRequest"],
      );

      for (const [token, expected] of [[teller, "value"], [bob, "problem"]] as const) {
        const end = new AbortController();
        const updates = createClient(Live, transport).watch({ watch: [`/account/${id}`] }, { ...as(token), signal: end.signal });
        for await (const { result } of updates) {
          if (!result.case) continue;
          assert.equal(result.case, expected);
          break;
        }
        end.abort();
      }
    });

test("gRPC-Web also has its text form", async () => {
  const response = await fetch(`${url}/bank.v1.Account/Deposit`, {
    method: "POST",
    headers: { "content-type": "application/grpc-web-text", "parvi-id": "text", authorization: `Bearer ${teller}` },
    body: btoa("\0\0\0\0\x02\x08\x05"),
  });

  assert.equal(atob(await response.text()), "\0\0\0\0\x02\x08\x05\x80\0\0\0\x10grpc-status: 0\r\n");
});

test("the recipe for Python sends, repeats and watches", () => {
  const program = `
import parvi, sys
client, key = parvi.Parvi(sys.argv[1], sys.argv[2]), parvi.new_key()
print([client.send("account", "py thon", "deposit", {"amount": 5}, key)["balance"] for _ in range(2)])
print(next(client.watch("/account/py%20thon"))["value"])
try:
    client.send("account", "py thon", "withdraw", {"amount": 1})
except parvi.Rejected as rejection:
    print(rejection.args[0]["code"])`;

  assert.equal(
    execFileSync("python3", ["-B", "-c", program, url, teller], { encoding: "utf8" }),
    "['5', '5']\n{'balance': '5'}\npermission-denied\n",
  );
});

test("the recipe for MCP offers the named rpcs to the official client", async () => {
  const client = new Client({ name: "test", version: "1" });
  const args = ["mcp.mjs", url, "account_get", "account_deposit"];
  await client.connect(new StdioClientTransport({ command: process.execPath, args, env: { PARVI_TOKEN: teller } }));
  try {
    const { tools } = await client.listTools();
    assert.deepEqual(tools.map((tool) => tool.annotations?.readOnlyHint), [true, false]);
    assert.match(JSON.stringify(tools[1]?.inputSchema), /"amount"/);

    const call = { name: "account_deposit", arguments: { id: "mcp", key: newKey(), request: { amount: 5 } } };
    await client.callTool(call);
    await client.callTool(call);
    const { content } = await client.callTool({ name: "account_get", arguments: { id: "mcp" } });
    assert.deepEqual(content, [{ type: "text", text: '{"balance":"5"}' }]);
    await assert.rejects(client.callTool({ ...call, name: "account_withdraw" }));
  } finally {
    await client.close();
  }
});
