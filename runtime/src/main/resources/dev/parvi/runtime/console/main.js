/** The layout of all pages, and the routing between them. */
import { h, render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { seated } from "./cluster.js";
import { ClusterPage } from "./clusterpage.js";
import { ConsumersPage } from "./consumerspage.js";
import { EntitiesPage } from "./entitiespage.js";
import { EntityPage } from "./entitypage.js";
import { EventsPage } from "./eventspage.js";
import { html } from "./html.js";
import { KafkaPage } from "./kafkapage.js";
import { MovesPage } from "./movespage.js";
import { usePolled } from "./node.js";
import { ProcessesPage } from "./processespage.js";
import { ScheduledPage } from "./scheduledpage.js";
import { FoundPage, Search, focusSearch } from "./search.js";
import { SignIn } from "./signin.js";
import { clock } from "./text.js";
import { TimelinePage } from "./timelinepage.js";
import { useCluster } from "./watch.js";

/** The pages by the first part of the URL's fragment. */
const PAGES = {
  "": { title: "Cluster", page: ClusterPage },
  moves: { title: "Moves", page: MovesPage },
  entities: { title: "Entities", page: EntitiesPage },
  events: { title: "Events", page: EventsPage },
  processes: { title: "Processes", page: ProcessesPage },
  consumers: { title: "Consumers", page: ConsumersPage },
  scheduled: { title: "Scheduled", page: ScheduledPage },
  kafka: { title: "Kafka", page: KafkaPage },
  entity: { title: "", page: EntityPage },
  timeline: { title: "", page: TimelinePage },
  found: { title: "", page: FoundPage },
};

const THEMES = ["system", "light", "dark"];

const SETTINGS_EVERY = 30_000;
const READ_ONLY = { version: "", commands: false };

/** Text that cannot be decoded remains unchanged. */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function useRoute() {
  const read = () => location.hash.split("?")[0].replace(/^#\/?/, "").split("/").map(decoded);
  const [route, setRoute] = useState(read);
  useEffect(() => {
    const onChange = () => {
      setRoute(read());
      document.querySelector("main")?.focus({ preventScroll: true });
      scrollTo(0, 0);
    };
    addEventListener("hashchange", onChange);
    return () => removeEventListener("hashchange", onChange);
  }, []);
  return route;
}

function useTheme() {
  const [theme, setTheme] = useState(() => localStorage.getItem("theme") ?? THEMES[0]);
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
    localStorage.setItem("theme", theme);
  }, [theme]);
  return [theme, () => setTheme(THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length])];
}

/** Keyboard shortcuts for the pages and the search. They can be switched off, and are ignored in forms and confirmations. */
function useKeys() {
  const [areOn, setOn] = useState(() => localStorage.getItem("keys") !== "off");
  useEffect(() => {
    localStorage.setItem("keys", areOn ? "on" : "off");
    if (!areOn) return undefined;
    const pages = { c: "#/", m: "#/moves", n: "#/entities", v: "#/events", p: "#/processes", o: "#/consumers", s: "#/scheduled", k: "#/kafka" };
    const onKey = (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest("input:not([type=range], [type=checkbox]), textarea, select, form, [role=group]")) return;
      if (event.key === "/") {
        event.preventDefault();
        focusSearch();
      } else if (pages[event.key]) location.hash = pages[event.key];
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [areOn]);
  return [areOn, () => setOn(!areOn)];
}

/** The node also refuses a valid token without the role of a viewer. */
const needsToken = ({ failure }) => ["unauthenticated", "permission-denied"].includes(failure?.code);

/** If the node does not respond, the page is outdated, and other nodes may have current data. */
function Silence({ cluster }) {
  if (!cluster.failure || needsToken(cluster)) return null;
  const others = cluster.overview ? seated(cluster.overview).filter((node) => node.management && !node.isAsked) : [];
  return html`
    <div class="silence" role="alert">
      <strong>${cluster.failure.message}</strong>
      ${cluster.overview && ` The data is from ${clock(cluster.overview.time)}.`}
      ${others.length > 0 && html` Use ${others.map((node) => html`<a href=${node.management + "/console/" + location.hash}>${node.name}</a> `)}instead.`}
    </div>
  `;
}

function Console() {
  const [first, ...rest] = useRoute();
  const [theme, nextTheme] = useTheme();
  const { data: settings } = usePolled("/console/settings", SETTINGS_EVERY);
  const cluster = useCluster();
  const { title, page: Page } = PAGES[Object.hasOwn(PAGES, first) ? first : ""];
  const [areKeysOn, switchKeys] = useKeys();
  useEffect(() => {
    document.title = `${title || rest.slice(first === "timeline" ? 1 : 0).join("/")} – Parvi`;
  });
  const page = () => {
    if (needsToken(cluster)) return html`<${SignIn} failure=${cluster.failure} />`;
    if (!cluster.overview) return html`<p class="waiting">Loading…</p>`;
    return html`<${Page} key=${[first, ...rest].join("/")} path=${rest} cluster=${cluster} settings=${settings ?? READ_ONLY} />`;
  };
  return html`
    <a class="skip" href="#main" onClick=${(event) => (event.preventDefault(), document.querySelector("main").focus())}>Skip to content</a>
    <header>
      <a class="logo" href="#/"><img src="icon.svg" alt="" width="24" height="24" /> Parvi</a>
      <nav aria-label="Pages">
        ${Object.entries(PAGES)
          .filter(([, { title }]) => title)
          .map(([path, { title }]) => html`<a href="#/${path}" aria-current=${path === first ? "page" : undefined}>${title}</a>`)}
      </nav>
      <${Search} types=${cluster.overview?.types ?? []} />
      <button type="button" class="quiet" onClick=${nextTheme} aria-label="Colours: ${theme}">${{ system: "◐", light: "☀", dark: "☾" }[theme]}</button>
    </header>
    <${Silence} cluster=${cluster} />
    <main id="main" tabindex="-1">
      ${page()}
    </main>
    <footer>
      ${cluster.overview && html`Node: ${cluster.overview.asked}, ${cluster.overview.service} on Parvi ${settings?.version}. ${settings?.commands ? "Commands are enabled." : "Read-only."} `}
      Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}.${" "}
      <label><input type="checkbox" checked=${areKeysOn} onChange=${switchKeys} /> Keys: </label>
      <kbd>/</kbd> search, <kbd>c</kbd> cluster, <kbd>m</kbd> moves, <kbd>n</kbd> entities, <kbd>v</kbd> events, <kbd>p</kbd> processes, <kbd>o</kbd> consumers, <kbd>s</kbd> scheduled, <kbd>k</kbd> Kafka
    </footer>
  `;
}

const place = document.getElementById("console");
place.replaceChildren();
render(h(Console), place);
