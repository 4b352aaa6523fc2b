// Condenses the matrix to a grid of a few rows and columns that together cover all VMs. No DOM access.
// A member is the internet or a VM; page.py has its fields. A group is a list of members.

const MAX_GROUPS = 8;
const collator = new Intl.Collator("en", { numeric: true });
const isInternet = (member) => member.ports[0] === OUTSIDE;
const portsOf = (group) => new Set(group.flatMap((member) => member.ports));

function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

// Single VMs if they fit or share a project, and otherwise projects. The last group holds whatever does not fit.
function split(group) {
  const byProject = [...groupBy(group, (member) => member.project).values()];
  const parts = group.length > MAX_GROUPS && byProject.length > 1 ? byProject : group.map((member) => [member]);
  return parts.length > MAX_GROUPS ? [...parts.slice(0, MAX_GROUPS - 1), parts.slice(MAX_GROUPS - 1).flat()] : parts;
}

// A group in a link, such as "1-5,9". The VMs of a project are adjacent, which keeps it short.
function groupText(group) {
  const spans = [];
  for (const { at } of group) {
    if (spans.at(-1)?.[1] === at - 1) spans.at(-1)[1] = at;
    else spans.push([at, at]);
  }
  return spans.map(spanText).join();
}

class Grid {
  constructor(data) {
    this.matrix = new Matrix(data);
    this.members = data.members.map((member, at) => ({ ...member, at }));
    [this.internet, ...this.vms] = this.members;
    this.destinations = groupBy(data.destinations, (destination) => destination.id);
    this.fixed = new Set(data.vms.map((vm) => `${vm.port} ${vm.address}`));
    this.owners = new Map(this.members.flatMap((member) => member.ports.map((port) => [port, member])));
  }

  group(text) {
    const spans = text.split(",").map(parseSpan);
    return this.members.filter((member) => has(spans, member.at));
  }

  connections(sources, targets) {
    const reach = this.#reach(sources);
    return this.#destinationsOf(targets).flatMap((destination) => merged(reach(destination)));
  }

  // Each cell is { state, isUncertain }, and has either the services of one target or the count of a group's VMs out of a total.
  row(sources, columns) {
    const reach = this.#reach(sources);
    const hasUnknown = sources.some((member) => member.has_unknown || !member.is_simulated);
    return columns.map((targets) => {
      if (sources.length === 1 && targets.length === 1 && sources[0] === targets[0]) return { state: "same" };
      const isUncertain = hasUnknown || targets.some((member) => !member.is_simulated);
      // Two groups can have millions of connections, but one is enough to count a destination.
      const found = this.#destinationsOf(targets).flatMap((destination) =>
        targets.length === 1 ? [...reach(destination)] : (reach(destination).next().value ?? []),
      );
      if (!found.length) return { state: isUncertain ? "unknown" : "closed" };
      return { state: this.#state(found), isUncertain, ...this.#content(found, sources, targets) };
    });
  }

  #content(found, sources, targets) {
    const count = (end) => new Set(found.map((connection) => this.owners.get(connection[end].id))).size;
    if (targets.length > 1) return { count: count("to"), total: targets.length };
    if (sources.length > 1 && isInternet(targets[0])) return { count: count("from"), total: sources.length };
    return { services: summarised(found) };
  }

  #state(found) {
    if (found[0].from.id === OUTSIDE) return "exposed";
    return found.some(({ to }) => this.fixed.has(`${to.id} ${to.text}`)) ? "direct" : "indirect";
  }

  #destinationsOf(group) {
    return [...portsOf(group)].flatMap((port) => this.destinations.get(port) ?? []);
  }

  // A function that yields the group's connections to a destination, except those of a VM to itself.
  #reach(sources) {
    const { matrix, owners } = this;
    if (isInternet(sources[0])) return (destination) => matrix.fromOutside([destination]).values();
    const ports = portsOf(sources);
    const reach = matrix.reachOf(matrix.vms.filter((vm) => ports.has(vm.port)));
    return function* (destination) {
      for (const connection of reach(destination)) {
        if (owners.get(connection.from.id) !== owners.get(destination.id)) yield connection;
      }
    };
  }
}

// The services of some connections as { text, isLimited }, widest first, and without those that another includes.
function summarised(connections) {
  const byText = new Map();
  for (const { from, to, result, services } of connections) {
    const isForSomeAddresses = [from, to].some((end) => end.id === OUTSIDE && !end.text.startsWith("all"));
    for (const service of services) {
      const isLimited = isForSomeAddresses || result !== "answered" || !has(service.clientPorts, USUAL_CLIENT_PORT);
      const text = serviceText({ ...service, clientPorts: EVERY_PORT });
      if (!isLimited || !byText.has(text)) byText.set(text, { ...service, text, isLimited });
    }
  }
  const all = [...byText.values()];
  const includes = (wide, narrow) => ["protocols", "ports"].every((field) => !subtract(narrow[field], wide[field]).length);
  const isImplied = (service) => all.some((other) => other !== service && other.isLimited <= service.isLimited && includes(other, service));
  const widestFirst = (one, other) => openPorts([other]) - openPorts([one]) || collator.compare(one.text, other.text);
  return all.filter((service) => !isImplied(service)).sort(widestFirst);
}
