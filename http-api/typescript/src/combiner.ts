import { type AnyOutcome, postBatch } from "./batch-request.js";
import { type Answer, TRAVEL_MILLIS, problemOf, timeLimit } from "./nodes.js";

const LANES = 2;
const LANE_MILLIS_MIN = 10;
const LANE_MILLIS_MAX = 100;
const REFUSAL_MILLIS = 60_000;
/** These stay below the default limits of a node. */
const CALLS_MAX = 256;
const LENGTH_MAX = 128 * 1024;

/** The headers of a batch's response that do not apply to its calls. */
const OF_BATCH = /^(?:cache-control|content-(?:encoding|length|type)|etag|transfer-encoding|x-accel-buffering)$/;
const OPEN_TELEMETRY = Symbol.for("opentelemetry.js.api.1");

export interface Combinable {
  /** The method and the template of the path, such as `POST /account/{id}/deposit`. */
  rpc: string;
  id: string;
  body: string | null;
}

/** The first attempt of a call. */
interface Attempt {
  call: Combinable;
  headers: Headers;
  signal: AbortSignal;
  /** A function in place of an answer means that the caller must send the call alone, and then run that function. */
  resolve: (turn: Answer | (() => void)) => void;
  reject: (cause: unknown) => void;
  onAbort?: () => void;
}

/** The calls that may share a request. */
interface Route {
  key: string;
  url: string;
  waiting: Attempt[];
  busyLanes: number;
  /** How long a request may keep its lane. */
  laneMillis: number;
}

/**
 * Decides which concurrent calls share a request.
 *
 * The calls with one node and token have two lanes. A free lane takes all waiting calls, in a microtask, so a lone call leaves at once. With one lane, the
 * client would be idle while the node works. A request gives up its lane after a short time even without a response, so slow entities block none.
 */
export class Combiner {
  private readonly routes = new Map<string, Route>();
  /** Until when calls go alone: by the URL of a node for all of them, and by URL and rpc for some. */
  private readonly refused = new Map<string, number>();
  private readonly probes = new Map<string, Promise<boolean>>();

  /** Returns the answer that `alone` would return. */
  async send(url: string, call: Combinable, headers: Headers, signal: AbortSignal, alone: () => Promise<Answer>): Promise<Answer> {
    if (signal.aborted || this.isRefused(url) || this.isRefused(url + call.rpc) || isTraced()) return alone();
    // Only the node knows its default time limit, so calls without one cannot share the header of others.
    const key = `${url} ${headers.has("Request-Timeout")} ${headers.get("Authorization")}`;
    const route = this.routes.get(key) ?? { key, url, waiting: [], busyLanes: 0, laneMillis: LANE_MILLIS_MIN };
    this.routes.set(key, route);
    const turn = await new Promise<Answer | (() => void)>((resolve, reject) => {
      const attempt: Attempt = { call, headers, signal, resolve, reject };
      signal.onabort = () => {
        reject(signal.reason as Error);
        attempt.onAbort?.();
      };
      if (route.waiting.push(attempt) === 1) void Promise.resolve(route).then(this.advance);
    });
    return typeof turn === "function" ? alone().finally(turn) : turn;
  }

  private readonly advance = (route: Route): void => {
    while (route.waiting.length > 0 && route.busyLanes < LANES) {
      let length = 0;
      const full = route.waiting.findIndex(({ call }, at) => at === CALLS_MAX || (length += call.id.length + (call.body?.length ?? 0)) > LENGTH_MAX);
      const taken = route.waiting.splice(0, full < 0 ? CALLS_MAX : Math.max(1, full)).filter(isWanted);
      if (taken.length === 0) continue;
      const freeLane = this.takeLane(route);
      if (taken.length === 1) taken[0]?.resolve(freeLane);
      else void this.combine(route.url, taken, freeLane).finally(freeLane);
    }
    if (route.busyLanes === 0 && this.routes.get(route.key) === route) this.routes.delete(route.key);
  };

  /**
   * Returns the function that frees the lane. If lanes ended before the usual response time, a busy node would get many small requests. So their time follows
   * the quicker responses: it drops at once, and rises gradually.
   */
  private takeLane(route: Route): () => void {
    const begun = performance.now();
    let isMeasured = false;
    let isFree = false;
    const free = () => {
      if (isFree) return;
      isFree = true;
      clearTimeout(timer);
      route.busyLanes--;
      this.advance(route);
    };
    const timer = setTimeout(free, route.laneMillis);
    route.busyLanes++;
    return () => {
      if (!isMeasured) route.laneMillis = Math.max(LANE_MILLIS_MIN, Math.min(2 * (performance.now() - begun), 1.25 * route.laneMillis, LANE_MILLIS_MAX));
      isMeasured = true;
      free();
    };
  }

  private async combine(url: string, taken: Attempt[], freeLane: () => void): Promise<void> {
    const authorization = taken[0]?.headers.get("Authorization");
    const headers = new Headers(authorization ? { authorization } : {});
    if (this.isRefused(url) || !(await this.servesBatches(url, headers))) return taken.forEach(sendAlone);
    const attempts = taken.filter(isWanted);
    if (attempts.length === 0) return;
    const seconds = Math.max(...attempts.map(secondsOf));
    if (seconds > 0) headers.set("Request-Timeout", String(seconds));

    const open = new Set(attempts);
    const unwanted = new AbortController();
    let shared: [string, string][] | undefined;
    let unanswered = attempts.length;
    const close = (attempt: Attempt) => {
      open.delete(attempt);
      if (open.size === 0 && unanswered > 0) unwanted.abort();
      // The slowest entities must not keep the lane.
      if (open.size < attempts.length / 2) freeLane();
    };
    for (const attempt of attempts) attempt.onAbort = () => close(attempt);
    try {
      const refusal = await postBatch(url, headers, attempts.map(jsonOf), unwanted.signal, (outcome, body, response) => {
        const attempt = attempts[outcome.index];
        unanswered--;
        if (!attempt || !open.has(attempt)) return;
        shared ??= [...response.headers].filter(([name]) => !OF_BATCH.test(name));
        if (this.mustGoAlone(url, attempt.call, outcome, body)) sendAlone(attempt);
        else attempt.resolve(answerOf(attempt.call, outcome, body, shared, response));
        close(attempt);
      });
      if (refusal) this.onRefusal(url, refusal, attempts);
    } catch (cause) {
      if (open.size > 0) this.probes.delete(url);
      for (const attempt of open) attempt.reject(cause);
    }
  }

  /**
   * Asks with an empty batch. If a server without batches denies the CORS preflight or responds with a page, real calls would seem lost, and their later
   * rejections would become unknown outcomes.
   */
  private servesBatches(url: string, headers: Headers): Promise<boolean> {
    const probe = async () => {
      const limit = timeLimit(TRAVEL_MILLIS);
      try {
        const refusal = await postBatch(url, headers, [], limit.signal, () => {});
        if (!refusal) return true;
        if (!isPassing(refusal)) this.refuse(url);
      } catch {
        this.refuse(url);
      } finally {
        limit.release();
      }
      this.probes.delete(url);
      return false;
    };
    const known = this.probes.get(url) ?? probe();
    this.probes.set(url, known);
    return known;
  }

  private onRefusal(url: string, refusal: Answer, attempts: Attempt[]): void {
    const { status } = refusal.response;
    if (!isPassing(refusal)) this.refuse(url);
    // The calls may have run, or the server wants a pause. Each call retries by itself.
    if (status >= 500 || status === 408 || status === 429) for (const attempt of attempts) attempt.resolve(refusal);
    else attempts.forEach(sendAlone);
  }

  private mustGoAlone(url: string, { rpc }: Combinable, { status, cacheControl }: AnyOutcome, body: string): boolean {
    // The path is a custom one or that of a process, or a proxy sends it to another service.
    const isUnknown = status === 404 && /^unknown-/.test((JSON.parse(body) as { code: string }).code);
    // A cache can serve only calls that go alone.
    if (isUnknown || (cacheControl && cacheControl !== "no-cache")) this.refuse(url + rpc);
    // An invalid call has stored nothing. Alone, its problem may name a header or parameter in place of a field.
    return isUnknown || status === 400;
  }

  private refuse(key: string): void {
    this.refused.set(key, performance.now() + REFUSAL_MILLIS);
    this.probes.delete(key);
  }

  private isRefused(key: string): boolean {
    return this.refused.size > 0 && (this.refused.get(key) ?? 0) > performance.now();
  }
}

const isWanted = ({ signal }: Attempt) => !signal.aborted;
const sendAlone = ({ resolve }: Attempt) => resolve(() => {});
const secondsOf = ({ headers }: Attempt) => Number(headers.get("Request-Timeout"));

/** OpenTelemetry adds the trace of the current context to each request, so a batch would have that of one caller. */
const isTraced = () => (globalThis as { [OPEN_TELEMETRY]?: { propagation?: unknown } })[OPEN_TELEMETRY]?.propagation !== undefined;

/** Returns whether a refusal is about load, a token or a call, and not about batches as such. */
function isPassing(refusal: Answer): boolean {
  const { status } = refusal.response;
  const problem = problemOf(refusal);
  return status === 429 || (problem !== undefined && (problem.retryable || status === 400 || status === 401));
}

function jsonOf(attempt: Attempt): string {
  const { call, headers } = attempt;
  const fields = JSON.stringify({
    rpc: call.rpc,
    id: call.id,
    key: headers.get("Idempotency-Key") ?? undefined,
    ifRevision: headers.get("If-Match")?.replaceAll('"', ""),
    minRevision: headers.get("Min-Revision")?.replaceAll('"', ""),
    timeoutMillis: Math.round(1_000 * secondsOf(attempt)) || undefined,
    traceparent: headers.get("traceparent") ?? undefined,
    unordered: true,
  });
  return call.body === null ? fields : `${fields.slice(0, -1)},"request":${call.body}}`;
}

function answerOf({ rpc }: Combinable, outcome: AnyOutcome, body: string, shared: [string, string][], batch: Response): Answer {
  const { status } = outcome;
  const response = new Response(null, { status, statusText: status === batch.status ? batch.statusText : "" });
  const add = (name: string, value: string | number | boolean | undefined) => value && response.headers.append(name, String(value));
  add("Vary", status === 200 && rpc.startsWith("GET") && "Accept");
  for (const [name, value] of shared) add(name, value);
  add("Cache-Control", outcome.cacheControl ?? "no-store");
  add("Content-Type", body && (status < 400 ? "application/json" : "application/problem+json"));
  add("Content-Length", body && new TextEncoder().encode(body).length);
  add("ETag", outcome.revision && `"${outcome.revision}"`);
  add("Idempotency-Key", outcome.key);
  add("Idempotency-Replayed", outcome.replayed);
  add("Possibly-Outdated", outcome.possiblyOutdated);
  add("Retry-After", outcome.retryAfter);
  add("Unreadable-Fields", outcome.unreadableFields);
  add("WWW-Authenticate", outcome.challenge);
  return { response, body };
}
