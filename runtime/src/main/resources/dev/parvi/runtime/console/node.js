/** The client for the node that serves the console. */
import { useEffect, useState } from "preact/hooks";

/** The URL of the management port, which may be behind a proxy. */
const PORT = new URL("..", document.baseURI);
/** A node waits up to ten seconds for its store before it reports that as a condition. */
const ANSWER_MAX = 13_000;
/** The time that a node waits for an entity. */
const COMMAND_MAX = 70_000;
/** The node limits the number of slow requests and reports that it is busy. */
const BUSY_PAUSE = 300;
const BUSY_TRIES = 5;
const OUTAGE_PAUSE = 2_000;

/** The browser discards the token when the tab is closed, and sends it to this node only. */
const TOKEN = "token";

export const keepToken = (token) => sessionStorage.setItem(TOKEN, token.trim());

function withToken(headers = {}) {
  const token = sessionStorage.getItem(TOKEN);
  return token ? { ...headers, Authorization: `Bearer ${token}` } : headers;
}

/** A failed request, with a message for the user. silent: there was no response, so the outcome of a command is unknown. */
export class Failure extends Error {
  constructor(message, { code = "", status = 0, silent = false, body = null } = {}) {
    super(message);
    this.isPassing = silent || status >= 500;
    this.code = code;
    this.silent = silent;
    this.body = body;
  }
}

/** Returns the node's response for this path. Throws a Failure otherwise. */
export async function ask(path, signal, millis = ANSWER_MAX) {
  return (await exchange(path, {}, signal, millis)).body;
}

/** Sends a command or a query to an entity. Returns the body and the headers. */
export const send = (path, request) => exchange(path, request, undefined, COMMAND_MAX);

async function exchange(path, request, signal, millis) {
  for (let tries = 1; ; tries++) {
    const answer = await answerTo(path, request, signal, millis);
    if (answer.ok) return answer;
    const isBusy = answer.status === 503 && answer.body?.code === "busy";
    if (!isBusy || tries === BUSY_TRIES) {
      throw new Failure(answer.body?.detail ?? `The node returned the status ${answer.status}.`, { code: answer.body?.code, status: answer.status, body: answer.body });
    }
    await new Promise((done) => setTimeout(done, BUSY_PAUSE * Math.random() * tries));
  }
}

async function answerTo(path, request, signal, millis) {
  const late = AbortSignal.timeout(millis);
  try {
    const answer = await fetch(new URL("." + path, PORT), { ...request, headers: withToken(request.headers), signal: signal ? AbortSignal.any([signal, late]) : late });
    const isJson = (answer.headers.get("Content-Type") ?? "").includes("json");
    const body = isJson ? JSON.parse(await answer.text()) : null;
    return { ok: answer.ok, status: answer.status, headers: answer.headers, body };
  } catch (reason) {
    if (signal?.aborted) throw reason;
    throw new Failure("This node does not respond.", { silent: true });
  }
}

/** Returns the path of a request that the node forwards to its client port. */
export const clientPath = (path) => "/edge" + path;

/** Returns the escaped path of an entity. Ids may contain any character. */
export const entityPath = (name) => name.split("/").map(encodeURIComponent).join("/");

/** Returns the link to the page of an entity. */
export const entityLink = (name) => "#/entity/" + entityPath(name);

/** Returns the link to the causes and effects of an event. */
export const timelineLink = (name, revision) => `#/timeline/${revision}/${entityPath(name)}`;

/** For use in effects: starts the work after a pause, and cancels it when the effect ends. */
export function afterPause(millis, work) {
  const controller = new AbortController();
  const timer = setTimeout(() => work(controller.signal), millis);
  return () => {
    controller.abort();
    clearTimeout(timer);
  };
}

/** For use in effects: asks after a pause, and again while the node does not respond or cannot serve the request. */
function askUntilAnswered(path, pauseMillis, onAnswer, onFailure) {
  let cancel = () => {};
  const askAfter = (millis) => {
    cancel = afterPause(millis, (signal) =>
      ask(path, signal).then(onAnswer, (failure) => {
        if (signal.aborted) return;
        onFailure(failure);
        if (failure.isPassing) askAfter(OUTAGE_PAUSE);
      }),
    );
  };
  askAfter(pauseMillis);
  return () => cancel();
}

/** Returns the answer for a path, and asks again when the version changes. Keeps the last answer while the next one loads. */
export function useAnswer(path, { version = "", pauseMillis = 0 } = {}) {
  const [known, setKnown] = useState({ data: null, failure: null });
  useEffect(
    () =>
      askUntilAnswered(
        path,
        pauseMillis,
        (data) => setKnown({ data, failure: null }),
        (failure) => setKnown((before) => ({ data: failure.isPassing ? before.data : null, failure })),
      ),
    [path, version],
  );
  return known;
}

/**
 * Polls a path while the page is visible, and immediately when the path changes or the page becomes visible. Keeps the last result while
 * the node does not respond.
 */
export function usePolled(path, everyMillis) {
  const [known, setKnown] = useState({ path, data: null, failure: null });
  useEffect(() => {
    const controller = new AbortController();
    let timer = 0;
    async function poll() {
      clearTimeout(timer);
      if (!document.hidden) {
        try {
          const data = await ask(path, controller.signal);
          setKnown({ path, data, failure: null });
        } catch (failure) {
          if (controller.signal.aborted) return;
          setKnown((before) => ({ path, data: before.path === path ? before.data : null, failure }));
        }
      }
      if (!controller.signal.aborted) timer = setTimeout(poll, everyMillis);
    }
    poll();
    document.addEventListener("visibilitychange", poll, { signal: controller.signal });
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [path, everyMillis]);
  return known.path === path ? known : { path, data: null, failure: null };
}
