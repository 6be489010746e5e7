/** Queries the cluster once a second while the console is open, and keeps the last minutes. */
import { useEffect, useState } from "preact/hooks";
import { SHOWN_MILLIS } from "./charts.js";
import { changes, overviewOf } from "./cluster.js";
import { ask } from "./node.js";

const POLL_INTERVAL = 1_000;
/** A page in the background is updated as well, so that its charts have no gaps. */
const HIDDEN_POLL_INTERVAL = 5_000;
const CHANGES_MAX = 300;

/** Returns the current state, the samples of the last minutes, the changes (newest first), and the failure if the node does not respond. */
export function useCluster() {
  const [watched, setWatched] = useState({ overview: null, samples: [], changes: [], failure: null });
  useEffect(() => {
    const controller = new AbortController();
    const seats = new Map();
    let timer = 0;
    let last = null;
    async function poll() {
      try {
        const [status, top, shards] = await Promise.all(["/status", "/top", "/shards"].map((path) => ask(path, controller.signal)));
        const now = overviewOf({ status, top, shards }, seats, last);
        const happened = last ? changes(last, now).map((change) => ({ ...change, time: now.time })) : [];
        last = now;
        setWatched((before) => ({
          overview: now,
          samples: [...before.samples.filter((each) => each.time > now.time - SHOWN_MILLIS), sample(now)],
          changes: [...happened.reverse(), ...before.changes].slice(0, CHANGES_MAX),
          failure: null,
        }));
      } catch (failure) {
        if (controller.signal.aborted) return;
        setWatched((before) => ({ ...before, failure }));
      }
      if (!controller.signal.aborted) timer = setTimeout(poll, document.hidden ? HIDDEN_POLL_INTERVAL : POLL_INTERVAL);
    }
    poll();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, []);
  return watched;
}

/** Returns the values that charts need. */
function sample(overview) {
  return {
    time: overview.time,
    rate: overview.rate,
    live: overview.live,
    types: new Map(overview.rates.map((type) => [type.name, type])),
    nodes: [...overview.nodes.values()].map(({ address, seat, name, shards, rate }) => ({ address, seat, name, shards, rate })),
  };
}
