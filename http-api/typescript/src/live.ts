import { type Nodes, type Problem, isProblem, pause, problemOf, whole } from "./nodes.js";

const PATHS_MAX = 500;
const CHARACTERS_MAX = 128 * 1024;
/** Three heartbeats of a node with default settings. */
const SILENCE_MILLIS = 45_000;

/** What a request for a path would get. It is empty until the first value has arrived. */
export interface Update<T> {
  value?: T;
  revision?: string;
  problem?: Problem;
}

export const NOTHING: Update<never> = {};

/**
 * The watched paths of a client. They share one stream, which is replaced when they change.
 *
 * A stream carries up to 500 paths. If it breaks, the client reconnects, and keeps the last values meanwhile.
 *
 * If a proxy responds instead of a node, for example with an error page, each watched path gets the problem `no-stream`. If the status is 408, 429 or
 * 5xx, paths that already have a value keep it instead.
 */
export class Live {
  private readonly listeners = new Map<string, Set<() => void>>();
  private readonly updates = new Map<string, { text: string; update: Update<unknown> }>();
  private stream = new AbortController();
  private streamed = "[]";
  private isDue = false;

  constructor(private readonly nodes: Nodes) {}

  /** Calls the listener with the current value, and then with each new one. Returns the function that ends this. */
  watch<T>(path: string, listener: (update: Update<T>) => void): () => void {
    const notify = () => listener(this.current(path));
    this.listeners.set(path, (this.listeners.get(path) ?? new Set()).add(notify));
    this.renewSoon();
    if (this.updates.has(path)) notify();
    return () => {
      const others = this.listeners.get(path);
      if (others?.delete(notify) && others.size === 0) this.listeners.delete(path);
      this.renewSoon();
    };
  }

  /** Resolves with the first value of a path that meets the condition. Rejects with a problem as its cause, or with the reason of the signal. */
  until<T>(path: string, condition: (value: T) => boolean, signal?: AbortSignal): Promise<T> {
    let stop = () => {};
    let abort = () => {};
    return new Promise<T>((resolve, reject) => {
      signal?.throwIfAborted();
      abort = () => reject(signal?.reason as Error);
      signal?.addEventListener("abort", abort);
      stop = this.watch<T>(path, ({ value, problem }) => {
        if (problem && !problem.retryable) reject(new Error(problem.detail, { cause: problem }));
        else if (value !== undefined) Promise.resolve(value).then(condition).then((is) => is && resolve(value), reject);
      });
    }).finally(() => {
      stop();
      signal?.removeEventListener("abort", abort);
    });
  }

  /** Returns the last update of a watched path. It is the same object until the next one. */
  current<T>(path: string): Update<T> {
    return (this.updates.get(path)?.update ?? NOTHING) as Update<T>;
  }

  /** Forgets all values and connects again, so that the rules decide on another token. */
  reconnect(): void {
    this.stream.abort();
    for (const path of this.updates.keys()) this.notifySoon(path);
    this.updates.clear();
    this.streamed = "";
    this.renewSoon();
  }

  /** The components of a page subscribe one by one. */
  private renewSoon(): void {
    if (!this.isDue) setTimeout(() => this.renew());
    this.isDue = true;
  }

  private renew(): void {
    this.isDue = false;
    const paths = [...this.listeners.keys()].sort();
    if (JSON.stringify(paths) === this.streamed) return;
    this.streamed = JSON.stringify(paths);
    for (const path of this.updates.keys()) if (!this.listeners.has(path)) this.updates.delete(path);
    this.stream.abort();
    this.stream = new AbortController();
    for (const some of divided(paths)) void this.follow(some, this.stream.signal);
  }

  private async follow(paths: string[], signal: AbortSignal): Promise<void> {
    for (let attempts = 0; !signal.aborted; attempts++) {
      const url = this.nodes.url;
      const silence = new AbortController();
      let timer = setTimeout(() => silence.abort(), SILENCE_MILLIS);
      let response: Response | undefined;
      try {
        response = await fetch(`${url}/_live`, {
          method: "POST",
          headers: await this.nodes.signed({ Accept: "text/event-stream" }),
          body: new URLSearchParams(paths.map((path) => ["watch", path])),
          signal: AbortSignal.any([signal, silence.signal]),
        });
        const problem = (isProblem(response) ? problemOf(await whole(response.clone())) : undefined) ?? refusalOf(response);
        if (problem && (!problem.retryable || problem.code === "no-stream"))
          for (const watch of paths) this.onData(JSON.stringify({ watch, problem }));
        for await (const line of linesOf(response)) {
          clearTimeout(timer);
          timer = setTimeout(() => silence.abort(), SILENCE_MILLIS);
          if (!response.ok || !line.startsWith("data: ") || signal.aborted) continue;
          attempts = 0;
          this.onData(line.slice("data: ".length));
        }
      } catch {
        // The next stream begins with the current values.
      }
      clearTimeout(timer);
      if (!signal.aborted) this.nodes.avoid(url);
      await pause(attempts, signal, response);
    }
  }

  private onData(text: string): void {
    const { watch, ...update } = JSON.parse(text) as Update<unknown> & { watch: string };
    const known = this.updates.get(watch);
    if (known?.text === text || (known && update.problem?.retryable)) return;
    this.updates.set(watch, { text, update });
    this.notifySoon(watch);
  }

  /** A listener that throws must not end the stream. */
  private notifySoon(path: string): void {
    for (const notify of this.listeners.get(path) ?? [])
      queueMicrotask(() => this.listeners.get(path)?.has(notify) && notify());
  }
}

/** Divides paths among streams, within the limits of a node. */
function divided(paths: string[]): string[][] {
  const streams: string[][] = [];
  let characters = 0;
  for (const path of paths) {
    const last = streams.at(-1);
    characters += path.length;
    if (last && last.length < PATHS_MAX && characters <= CHARACTERS_MAX) last.push(path);
    else {
      streams.push([path]);
      characters = path.length;
    }
  }
  return streams;
}

/** Returns the problem if another server, such as a proxy, has responded in place of a stream. */
function refusalOf({ ok, status, headers }: Response): Problem | undefined {
  const type = headers.get("Content-Type") ?? "no content type";
  if (ok && type.startsWith("text/event-stream")) return undefined;
  const detail = `a server in front of the nodes has answered /_live with ${status} and ${type}`;
  return { status, code: "no-stream", detail, retryable: status >= 500 || status === 408 || status === 429 };
}

/** Safari cannot iterate over a stream. */
async function* linesOf(response: Response): AsyncGenerator<string> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let part = await reader?.read(); part && !part.done; part = await reader?.read()) {
    const lines = (rest + part.value).split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
}
