/** The topics that become commands, and those that receive events. */
import { ConditionList } from "./conditions.js";
import { html } from "./html.js";
import { usePolled } from "./node.js";
import { Problem, Table, waitingOf } from "./parts.js";
import { ago, count } from "./text.js";

const POLL_INTERVAL = 5_000;

export function KafkaPage({ cluster }) {
  const { data, failure } = usePolled("/topics", POLL_INTERVAL);
  const isUnused = data?.incoming.length === 0 && data.outgoing.length === 0;
  return html`
    <h1>Kafka</h1>
    <${Problem} failure=${failure} />
    <${ConditionList} label="Failing tasks" conditions=${cluster.overview.conditions.filter(({ name }) => name === "failing-task")} />
    ${isUnused && html`<p class="none">This node has no topics in <code>parvi.kafka</code>.</p>`}
    ${data && !isUnused && html`<${Incoming} topics=${data.incoming} /><${Outgoing} topics=${data.outgoing} />`}
  `;
}

const Incoming = ({ topics }) => html`
  <h2>Records to commands</h2>
  <${Table}
    caption="Incoming topics"
    heads=${["topic", "to", ["waiting records", "number"], "dead letters", "last dead letter"]}
    empty="No topic is read."
    rows=${topics.map(({ topic, receiver, lag, deadLetterTopic, lastDeadLetter }) => ({
      key: topic,
      cells: [topic, receiver, lag === undefined ? "unknown" : count(lag), deadLetterTopic, lastDeadLetter ? ago(lastDeadLetter) : "none known"],
    }))}
  />
`;

function Outgoing({ topics }) {
  const { data } = usePolled("/consumers", POLL_INTERVAL);
  const progress = (name) => data?.consumers.filter((each) => each.name === name).map(waitingOf);
  return html`
    <h2>Events to topics</h2>
    <${Table}
      caption="Outgoing topics"
      heads=${["topic", "events of", "each event", "oldest waiting event", "consumer"]}
      empty="No topic is written."
      rows=${topics.map(({ topic, entityType, consumer, exactlyOnce }) => ({
        key: consumer,
        cells: [topic, entityType, exactlyOnce ? "exactly once" : "at least once", progress(consumer), html`<a href="#/consumers">${consumer}</a>`],
      }))}
    />
  `;
}
