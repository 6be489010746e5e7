/** The state of the cluster and its changes, as pure functions of the node's responses. */

/**
 * Returns the state of the cluster.
 * status, top, shards: the responses of the node. seats: the position, number and colour of each node. New nodes are added, and a node
 * keeps its seat as long as the page is open, even if it restarts. before: the previous state, which provides the shards of members that
 * did not respond.
 */
export function overviewOf({ status, top, shards }, seats, before) {
  const nodes = new Map(
    status.members.map((member, place) => [
      member.address,
      {
        ...emptyNode(member.address, before?.nodes.get(member.address)),
        state: member.state.toLowerCase(),
        isReachable: member.reachable,
        isOldest: place === 0,
        isAsked: member.address === status.address,
      },
    ]),
  );
  const of = (address) => nodes.get(address);
  for (const { node, liveEntities, commandsPerSecond } of top.nodes)
    if (nodes.has(node.address))
      Object.assign(of(node.address), {
        name: node.name,
        isNamed: true,
        management: node.management,
        live: Number(liveEntities),
        rate: commandsPerSecond,
        isSilent: false,
      });
  for (const { node, types } of shards.nodes)
    if (nodes.has(node.address)) {
      const known = types.filter((type) => !type.unknown).map((type) => [type.entityType, new Map(Object.entries(type.entities))]);
      of(node.address).owned = new Map([...of(node.address).owned, ...known]);
    }
  dropDoubles(nodes, new Set(shards.nodes.map(({ node }) => node.address)));
  seat([...nodes.values()], seats);
  for (const node of nodes.values()) node.shards = [...node.owned.values()].reduce((sum, owned) => sum + owned.size, 0);
  return {
    time: Date.now(),
    asked: status.node,
    name: status.cluster,
    service: `${status.service} ${status.serviceVersion}`,
    store: status.store.url,
    conditions: status.conditions,
    types: status.types,
    unservedTypes: status.unservedTypes,
    shards: shards.shards,
    nodes,
    entities: top.entities,
    rates: top.types,
    rate: top.nodes.reduce((sum, node) => sum + node.commandsPerSecond, 0),
    live: top.nodes.reduce((sum, node) => sum + Number(node.liveEntities), 0),
  };
}

/** If a node that responded owns a shard, removes it from nodes whose shards are only assumed. */
function dropDoubles(nodes, responded) {
  const [sure, unsure] = [[], []];
  for (const node of nodes.values()) (responded.has(node.address) ? sure : unsure).push(node);
  for (const node of unsure)
    for (const [type, owned] of node.owned) {
      const left = [...owned].filter(([shard]) => !sure.some((other) => other.owned.get(type)?.has(shard)));
      node.owned = new Map(node.owned).set(type, new Map(left));
    }
}

/**
 * Seats belong to names, because a node gets another address when it restarts; they belong to addresses if reachable nodes share a name.
 * Nodes with unknown names come last.
 */
function seat(nodes, seats) {
  const isAlone = (node) => node.isNamed && nodes.every((other) => other === node || other.name !== node.name || !other.isReachable);
  nodes.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }) || one.address.localeCompare(other.address));
  let last = seats.size + nodes.length;
  for (const node of nodes) {
    const key = isAlone(node) ? node.name : node.address;
    if (node.isNamed && !seats.has(key)) seats.set(key, seats.size);
    node.seat = seats.get(key) ?? last++;
  }
}

function emptyNode(address, known) {
  return {
    address,
    seat: 0,
    isNamed: known?.isNamed ?? false,
    name: known?.name ?? address.replace(/^.*@/, ""),
    management: known?.management ?? "",
    state: "",
    isReachable: true,
    isOldest: false,
    isAsked: false,
    isSilent: true,
    live: 0,
    rate: 0,
    shards: 0,
    owned: known?.owned ?? new Map(),
  };
}

/** Returns the nodes in the order of their seats. */
export const seated = (overview) => [...overview.nodes.values()].sort((one, other) => one.seat - other.seat);

/** Maps each shard of a type to its node. */
export function ownersOf(overview, type) {
  const owners = new Map();
  for (const node of overview.nodes.values()) for (const shard of node.owned.get(type)?.keys() ?? []) owners.set(shard, node);
  return owners;
}

/** Describes the changes between two states, one sentence each. */
export function changes(before, after) {
  return [...memberChanges(before, after), ...after.types.flatMap((type) => shardChanges(before, after, type))];
}

function memberChanges(before, after) {
  const entries = [];
  for (const node of after.nodes.values()) {
    const was = before.nodes.get(node.address);
    if (!was) entries.push({ node, text: `${node.name} is new: ${node.state}` });
    else if (was.state !== node.state) entries.push({ node, text: `${node.name} is ${node.state}` });
    if (was && was.isReachable !== node.isReachable) entries.push({ node, text: `${node.name} is ${node.isReachable ? "reachable again" : "unreachable"}` });
    if (was && was.isOldest !== node.isOldest && node.isOldest) entries.push({ node, text: `${node.name} is the coordinator now` });
  }
  for (const node of before.nodes.values())
    if (!after.nodes.has(node.address)) entries.push({ node, text: `${node.name} is no longer a member` });
  return entries;
}

/** Moves with the same origin and target are combined. */
function shardChanges(before, after, type) {
  const [from, to] = [ownersOf(before, type), ownersOf(after, type)];
  const moves = new Map();
  for (const shard of new Set([...from.keys(), ...to.keys()])) {
    const [was, is] = [from.get(shard), to.get(shard)];
    if (was?.address === is?.address) continue;
    const way = `${was?.address} ${is?.address}`;
    if (!moves.has(way)) moves.set(way, { was, is, shards: 0 });
    moves.get(way).shards++;
  }
  return [...moves.values()].map(({ was, is, shards }) => {
    const what = `${shards} ${shards === 1 ? "shard" : "shards"} of ${type}`;
    if (!is) return { node: was, text: `${what}: without an owner, left by ${was.name}` };
    return { node: is, text: was ? `${what}: ${was.name} → ${is.name}` : `${what}: → ${is.name}` };
  });
}
