/** Keeps the choices of a page in the URL, so that reload, back and a copied link lead to the same place. */
import { useEffect, useState } from "preact/hooks";

const read = () => Object.fromEntries(new URLSearchParams(location.hash.split("?")[1]));

/**
 * Returns the parameters after the question mark in the fragment, and a function that replaces them and leaves out empty ones. With isStep,
 * the browser's back button undoes the change.
 */
export function usePlace() {
  const [place, setPlace] = useState(read);
  useEffect(() => {
    const onChange = () => setPlace(read());
    addEventListener("hashchange", onChange);
    return () => removeEventListener("hashchange", onChange);
  }, []);
  const go = (next, { isStep = false } = {}) => {
    const query = String(new URLSearchParams(Object.entries(next).filter(([, value]) => value)));
    history[isStep ? "pushState" : "replaceState"](null, "", location.hash.split("?")[0] + (query && `?${query}`));
    setPlace(read());
  };
  return [place, go];
}
