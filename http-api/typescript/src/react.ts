import { useCallback, useSyncExternalStore } from "react";
import { type Live, NOTHING, type Update } from "./live.js";

/**
 * Returns the live value of a path. All components of a page share one stream.
 *
 * The result has either the `value`, or an error as `problem`. Both are absent until the first update arrives.
 */
export function useLive<T>(client: { live: Live }, path: string): Update<T> {
  const subscribe = useCallback((onChange: () => void) => client.live.watch(path, onChange), [client, path]);
  const current = () => client.live.current<T>(path);
  // A server renders without values, and hydration must begin with the same page.
  return useSyncExternalStore<Update<T>>(subscribe, current, () => NOTHING);
}
