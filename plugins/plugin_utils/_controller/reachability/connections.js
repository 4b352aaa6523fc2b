// Reads the matrix (docs/tasks/who-can-reach-whom.md): the connections of one port, and a trace command for each. No DOM access.

// A set of numbers is a list of disjoint spans, each [first, last].

function intersect(spans, others) {
  const overlaps = [];
  for (const [first, last] of spans) {
    for (const [from, to] of others) {
      const overlap = [Math.max(first, from), Math.min(last, to)];
      if (overlap[0] <= overlap[1]) overlaps.push(overlap);
    }
  }
  return overlaps;
}

// The others may overlap.
function subtract(spans, others) {
  const gaps = [];
  let next = 0;
  for (const [first, last] of [...others].sort(([one], [other]) => one - other)) {
    gaps.push([next, first - 1]);
    next = Math.max(next, last + 1);
  }
  return intersect(spans, [...gaps, [next, Infinity]]);
}

const has = (spans, number) => spans.some(([first, last]) => first <= number && number <= last);
const size = (spans) => spans.reduce((sum, [first, last]) => sum + last - first + 1, 0);
const members = ([first, last]) => Array.from({ length: last - first + 1 }, (_none, at) => first + at);
const pick = (spans, preferred) => preferred.find((number) => has(spans, number)) ?? spans[0][0];
const spanText = ([first, last]) => (first === last ? `${first}` : `${first}-${last}`);

function parseSpan(text) {
  const [first, last = first] = text.split("-").map(Number);
  return [first, last];
}

// Addresses

const addressNumber = (text) => text.split(".").reduce((number, byte) => number * 256 + Number(byte), 0);
const addressText = (number) => [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join(".");
const USUAL_OUTSIDE = "192.0.2.200"; // what trace takes for "external"

function parsePrefix(prefix) {
  const [address, length = 32] = (prefix === "all" ? "0.0.0.0/0" : prefix).split("/");
  const count = 2 ** (32 - length);
  const first = Math.floor(addressNumber(address) / count) * count;
  return [first, first + count - 1];
}

// entry: anything of the matrix that has `addresses` and `excepted`.
function spansOf(entry) {
  entry.spans ??= subtract(entry.addresses.map(parsePrefix), entry.excepted.map(parsePrefix));
  return entry.spans;
}

// The first address of a network is rarely a host's.
const exampleAddress = (spans) => addressText(pick(spans, [addressNumber(USUAL_OUTSIDE), spans[0][0] + 1]));

// Services. Each is { protocols, ports, clientPorts }, and one word of the matrix.

const PROTOCOLS = { icmp: 1, tcp: 6, udp: 17, sctp: 132 };
const OTHER_PROTOCOLS = subtract([[2, 255]], [[6, 6], [17, 17]]);
const EVERY_PORT = [[1, 65535]];
const USUAL_CLIENT_PORT = 49152;
const FAMILIAR_PORTS = [443, 80, 22, 53];
const GRE = 47;

const parseProtocol = (name) => parseSpan(String(PROTOCOLS[name] ?? name));
const protocolName = (number) => Object.keys(PROTOCOLS).find((name) => PROTOCOLS[name] === number);

// Such as icmp, tcp/22, "udp/5-9 from port 53 or 123", "protocol 47" or "other protocols but 47 and sctp".
function parseService(word) {
  if (word.startsWith("other protocols")) {
    const excepted = word.split(/ but | and /).slice(1).map(parseProtocol);
    return { protocols: subtract(OTHER_PROTOCOLS, excepted), ports: EVERY_PORT, clientPorts: EVERY_PORT };
  }
  const [server, client] = word.replace("protocol ", "").split(" from port ");
  const [protocol, ports] = server.split("/");
  return {
    protocols: [parseProtocol(protocol)],
    ports: ports ? [parseSpan(ports)] : EVERY_PORT,
    clientPorts: client ? client.split(" or ").map(parseSpan) : EVERY_PORT,
  };
}

function serviceText({ protocols, ports, clientPorts }) {
  if (size(protocols) > 1) {
    const excepted = subtract(OTHER_PROTOCOLS, protocols).flatMap(members).map((number) => protocolName(number) ?? number);
    return excepted.length ? `other protocols but ${excepted.join(" and ")}` : "other protocols";
  }
  const limit = (lead, spans) => (size(spans) < size(EVERY_PORT) ? lead + spans.map(spanText).join(" or ") : "");
  const number = protocols[0][0];
  return (protocolName(number) ?? `protocol ${number}`) + limit("/", ports) + limit(" from port ", clientPorts);
}

function commonServices(services, others) {
  const overlap = (service, other) => ({
    protocols: intersect(service.protocols, other.protocols),
    ports: intersect(service.ports, other.ports),
    clientPorts: intersect(service.clientPorts, other.clientPorts),
  });
  const overlaps = services.flatMap((service) => others.map((other) => overlap(service, other)));
  return overlaps.filter((service) => Object.values(service).every(size));
}

// A cloud has few distinct lists of services.
const parsedServices = {};
const servicesOf = (entry) => (parsedServices[entry.services] ??= entry.services.map(parseService));

const isTcpOrUdp = ({ protocols }) => has(protocols, PROTOCOLS.tcp) || has(protocols, PROTOCOLS.udp);
const openPorts = (services) => size(services.filter(isTcpOrUdp).flatMap((service) => service.ports));

// As midonet_service takes it.
function exampleService({ protocols, ports, clientPorts }) {
  const number = pick(protocols, [GRE]);
  const name = protocolName(number);
  if (!name || name === "icmp") return name ?? `ip/${number}`;
  const client = has(clientPorts, USUAL_CLIENT_PORT) ? "" : `,sport=${clientPorts.at(-1)[1]}`;
  return `${name}/${pick(ports, FAMILIAR_PORTS)}${client}`;
}

// Connections. Each is { from, to, result, services }.
// An end is { id, spans, text }: a port, a router or OUTSIDE, with its addresses as numbers and in words.
// spans is a function, because a view shows a few of its thousands of ends.

const OUTSIDE = "outside";

function endAt(id, entry) {
  const text = entry.addresses.join(", ") + (entry.excepted.length ? ` but ${entry.excepted.join(", ")}` : "");
  return { id, text, spans: () => spansOf(entry) };
}

function narrowed(end, spans) {
  const rest = intersect(end.spans(), spans);
  if (size(rest) === size(end.spans())) return end;
  return { id: end.id, spans: () => rest, text: rest.map((span) => spanText(span.map(addressText))).join(", ") };
}

class Matrix {
  constructor({ vms, transits, destinations, not_outside, private_networks }) {
    this.vms = vms;
    this.destinations = destinations;
    this.transits = transits;
    this.privateNetworks = private_networks;
    this.outside = subtract([parsePrefix("all")], not_outside.map(parsePrefix));
  }

  fromOutside(destinations = this.destinations) {
    return destinations.flatMap((destination) =>
      destination.from_outside.map((entry) => ({
        from: this.#outsideEnd(entry, destination),
        to: endAt(destination.id, destination),
        result: entry.result,
        services: servicesOf(entry),
      })),
    );
  }

  to(port) {
    const destinations = this.destinations.filter((destination) => destination.id === port);
    return [...this.fromOutside(destinations), ...this.#between(this.vms, destinations)];
  }

  from(port) {
    return this.#between(this.vms.filter((vm) => vm.port === port), this.destinations);
  }

  // A function that yields the connections of these VMs to a destination one by one, so that its caller can stop early.
  reachOf(vms) {
    const senders = new Map(vms.map((vm) => [vm.name, vm]));
    const sendings = new Map(this.transits.map((transit) => [transit.id, sendingsTo(transit, senders)]));
    return (destination) => chained(this.#direct(senders, destination), inTransit(sendings, destination));
  }

  #between(vms, destinations) {
    const reach = this.reachOf(vms);
    return destinations.flatMap((destination) => merged(reach(destination)));
  }

  *#direct(senders, destination) {
    for (const entry of destination.from_vms) {
      for (const vm of entry.vms.map((name) => senders.get(name)).filter(Boolean)) {
        const to = destination.id === OUTSIDE ? this.#outsideEnd(destination, vm) : endAt(destination.id, destination);
        yield { from: senderEnd(vm), to, result: entry.result, services: servicesOf(entry) };
      }
    }
  }

  // inner: the VM or destination at the other end, whose own networks hide a part of the outside.
  #outsideEnd(entry, inner) {
    const hidden = () => inner.routers.flatMap((router) => this.privateNetworks[router]).map(parsePrefix);
    const spans = () => subtract(intersect(spansOf(entry), this.outside), hidden());
    return { ...endAt(OUTSIDE, entry), spans };
  }
}

const senderEnd = (vm) => endAt(vm.port, { addresses: [vm.address], excepted: [] });

function* chained(...iterables) {
  for (const iterable of iterables) yield* iterable;
}

function sendingsTo(transit, senders) {
  const clientsOf = (sent) =>
    sent.vms.flatMap((name, at) => (senders.has(name) ? { vm: senders.get(name), seenAs: addressNumber(sent.seen_as[at]) } : []));
  return transit.senders.map((sent) => ({ sent, clients: clientsOf(sent) })).filter(({ clients }) => clients.length);
}

// A connection passes if its sender gets it to the transit, and its destination takes it from there.
function* inTransit(sendings, destination) {
  const receiver = endAt(destination.id, destination);
  for (const taken of destination.from_transits) {
    for (const { sent, clients } of sendings.get(taken.transit)) {
      let passing; // the same for all clients, and only computed if one is admitted
      for (const { vm, seenAs } of clients) {
        if (!has(spansOf(taken), seenAs)) continue;
        passing ??= throughTransit(sent, taken, receiver);
        if (!passing) break;
        yield { from: senderEnd(vm), ...passing };
      }
    }
  }
}

const commonByWords = {};

function throughTransit(sent, taken, receiver) {
  const to = narrowed(receiver, spansOf(sent));
  if (!to.spans().length) return null;
  const services = (commonByWords[`${taken.services};${sent.services}`] ??= commonServices(servicesOf(taken), servicesOf(sent)));
  return services.length ? { to, services, result: sent.result === "answered" ? taken.result : sent.result } : null;
}

// The entries of one destination add up.
function merged(connections) {
  const byEnds = new Map();
  for (const connection of connections) {
    const key = [connection.from.id, connection.from.text, connection.to.text, connection.result].join(" ");
    const services = [...(byEnds.get(key)?.services ?? []), ...connection.services];
    const distinct = new Map(services.map((service) => [serviceText(service), service]));
    byEnds.set(key, { ...connection, services: [...distinct.values()] });
  }
  return [...byEnds.values()];
}

// As trace_command() of topology/traceroute writes it. ownAddresses: the fixed and floating ones of the receiver.
// runOptions: the inventory and login, or the record, quoted for the shell.
function traceCommand({ from, to }, service, ownAddresses, runOptions) {
  const spelled = (end, place) => `${exampleAddress(end.spans())}@${end.id === OUTSIDE ? "external" : place}`.replace(/[^\w.:@-]/g, "_");
  const source = spelled(from, from.id);
  const destination = spelled(to, ownAddresses.includes(to.text) ? to.id : "any");
  const options = `-e midonet_from=${source} -e midonet_to=${destination} -e midonet_service=${exampleService(service)}`;
  return `ansible-playbook midonet.diagnostics.trace ${runOptions} ${options}`;
}
