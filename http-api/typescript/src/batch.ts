import { type AnyOutcome, postBatch } from "./batch-request.js";
import { newKey } from "./calls.js";
import { type Nodes, type Problem, TIMEOUT_MILLIS, pause, problemOf, timeLimit } from "./nodes.js";

const CALLS_MAX = 1_000;

type Json<Body> = Body extends { content: { "application/json": infer Value } } ? Value : never;
type Operation<Paths> = Paths extends { "/_batch": { post: infer Post } } ? Post : never;

/** A command or query in a batch, such as `{ rpc: "account/deposit", id, request }`. */
export type BatchCall<Paths> =
  Operation<Paths> extends { requestBody: infer Body } ? (Json<Body> extends { calls: (infer Each)[] } ? Each & AnyCall : never) : never;

type Outcomes<Paths> =
  Operation<Paths> extends { responses: { 200: infer Body } } ? (Json<Body> extends { outcomes: (infer Each)[] } ? Each : never) : never;

/** The outcome of a call, whose reply has the type of its rpc. */
export type BatchOutcome<Paths, Call> = Call extends { rpc: infer Rpc } ? Extract<Outcomes<Paths>, { rpc: Rpc }> : never;

/**
 * Sends calls in one request, and resolves with their outcomes in the same order. It rejects only if there are too many calls.
 *
 * The option `onOutcome` gets each outcome as it arrives.
 */
export type Batch<Paths> = <const Calls extends readonly BatchCall<Paths>[]>(
  calls: Calls,
  options?: { signal?: AbortSignal; onOutcome?: (outcome: BatchOutcome<Paths, Calls[number]>) => void },
) => Promise<{ -readonly [Index in keyof Calls]: BatchOutcome<Paths, Calls[Index]> }>;

interface AnyCall {
  rpc: string;
  id: string;
  key?: string;
}

/** A call without a final outcome. */
interface Open {
  index: number;
  call: AnyCall & { key: string };
  mayBeStored: boolean;
  last?: AnyOutcome;
}

/** Repeats the calls without a final outcome, with the same keys, until the time is over. */
export async function sendBatch(
  nodes: Nodes,
  calls: readonly AnyCall[],
  options: { signal?: AbortSignal; onOutcome?: (outcome: AnyOutcome) => void } = {},
): Promise<AnyOutcome[]> {
  if (calls.length > CALLS_MAX) throw new RangeError(`a batch has at most ${CALLS_MAX} calls`);
  const outcomes: AnyOutcome[] = [];
  const blocked = new Set<string>();
  const end = (each: Open) => {
    const outcome = finalOutcome(each);
    if (outcome.problem?.code === "outcome-unknown") {
      nodes.unsettled.add(each.call.key);
      blocked.add(entityOf(each.call));
    }
    outcomes[each.index] = outcome;
    queueMicrotask(() => options.onOutcome?.(outcome));
  };

  let open = calls.map((call, index): Open => {
    const key = call.key ?? newKey();
    return { index, call: { ...call, key }, mayBeStored: nodes.unsettled.delete(key) };
  });
  const { signal: over, release } = timeLimit(nodes.options.timeoutMillis ?? TIMEOUT_MILLIS, options.signal);
  for (let attempts = 0; open.length > 0 && !over.aborted; attempts++) {
    const url = nodes.url;
    await attempt(nodes, open, over, (each) => {
      if (isFinal(each.last)) end(each);
    });
    // A call with an unknown outcome may still take effect, so the later calls for its entity must not.
    open.filter((each) => !outcomes[each.index] && blocked.has(entityOf(each.call))).forEach(end);
    open = open.filter((each) => !outcomes[each.index]);
    if (open.length === 0) break;
    nodes.avoid(url);
    const seconds = Math.max(...open.map((each) => each.last?.retryAfter ?? 0));
    await pause(attempts, over, new Response(null, { headers: { "Retry-After": String(seconds) } }));
  }
  release();
  open.forEach(end);
  return outcomes;
}

const entityOf = ({ rpc, id }: AnyCall) => `${rpc.split("/")[0] ?? ""}/${id}`;

const isFinal = (outcome?: AnyOutcome) => outcome !== undefined && !outcome.problem?.retryable;

/** Sets the last outcome of each call, and reports it as it arrives. */
async function attempt(nodes: Nodes, open: Open[], over: AbortSignal, onOutcome: (each: Open) => void): Promise<void> {
  const unanswered = new Set(open);
  const take = (each: Open | undefined, outcome: Omit<AnyOutcome, "index" | "rpc">) => {
    if (!each || !unanswered.delete(each)) return;
    const code = outcome.problem?.code;
    each.mayBeStored ||= code === "outcome-unknown" || code === "key-expired" || code === "internal";
    each.last = { ...outcome, index: each.index, rpc: each.call.rpc };
    onOutcome(each);
  };
  let isSent = false;
  try {
    const headers = await nodes.signed({});
    const calls = open.map((each) => JSON.stringify(each.call));
    isSent = true;
    const refusal = await postBatch(nodes.url, headers, calls, over, (outcome, body) =>
      take(open[outcome.index], body ? { ...outcome, [outcome.status < 400 ? "reply" : "problem"]: JSON.parse(body) as unknown } : outcome),
    );
    if (!refusal) return;
    const { status } = refusal.response;
    const problem = problemOf(refusal) ?? ofProxy(status);
    for (const each of open) take(each, { status, problem, retryAfter: Number(refusal.response.headers.get("Retry-After")) || 0 });
  } catch (cause) {
    const detail = String(cause);
    const problem = isSent ? unknown(detail) : { status: 400, code: "unsent", detail, retryable: false };
    for (const each of open) take(each, { status: problem.status, problem });
  }
}

const unknown = (detail: string): Problem => ({ status: 504, code: "outcome-unknown", detail, retryable: true });

/** A proxy that fails may have forwarded the request. */
function ofProxy(status: number): Problem {
  const detail = `a proxy has answered ${status}`;
  return status >= 500 || status === 408 ? unknown(detail) : { status, code: "", detail, retryable: status === 429 };
}

/** A rejection says nothing about an earlier attempt, unless the call is a query, the key belongs to another command, or the rejection is the result of a process. */
function finalOutcome({ index, call: { rpc, key }, mayBeStored, last }: Open): AnyOutcome {
  if (last && (!last.problem || last.query || last.processEnded || last.problem.code === "key-reused")) return last;
  if (mayBeStored) return { index, rpc, key, status: 504, problem: unknown(`it may have been executed: ${last?.problem?.detail ?? "no response"}`) };
  return last ?? { index, rpc, key, status: 503, problem: { status: 503, code: "not-serving", detail: "it was not sent", retryable: true } };
}
