// The views of matrix.html. The part of the address after # chooses one, so links, bookmarks and the back button work.
// Names are a tenant's free text. They get into the page as text nodes, or in drawings that the template has escaped.

const FIRST_ROWS = 12;
const FURTHER_ROWS = 200;
const MAX_UNFOLDED = 3;
const MAX_CELL_LINES = 5;
const view = document.getElementById("view");
const finder = document.getElementById("find");
const texts = {
  grid: "Allowed connections",
  from: "from ↓",
  to: "to →",
  internet: "Internet",
  vms: "{n} VMs",
  of_vms: "of {n}",
  other_vms: "{n} other VMs",
  other_projects: "{n} other projects",
  more_services: "+{n} more",
  short_services: {
    tcp: "all tcp",
    udp: "all udp",
    sctp: "all sctp",
    "other protocols": "others",
  },
  closed: "blocked",
  unknown: "unknown",
  states: {
    exposed: "open to the internet",
    direct: "open at a fixed IP",
    indirect: "open only at a public or virtual IP",
    closed: "blocked",
    unknown: "not fully simulated, so it may be open",
  },
  counts: "A number counts the column's VMs that can be reached or, under Internet, the row's VMs that can get out.",
  groups: "A row of several VMs shows what at least one of them reaches.",
  limited: "A service with * works only for some addresses, client ports or paths, or gets no reply.",
  uncertain: "A cell with +? was not fully simulated, so more may be open.",
  swipe: "Scroll sideways for more columns.",
  choose_cell: "Choose a cell for details.",
  between: "Connections ({n})",
  open: "Open to the internet ({n})",
  incoming: "Who reaches it ({n})",
  outgoing: "Whom it reaches ({n})",
  projects: "Projects ({n})",
  found: "VMs, networks and routers ({n})",
  more: "and {n} more",
  alike: "and {n} more with the same services",
  unlike: "and {n} more that differ",
  broken: "{n} broken",
  nothing: "None found.",
  nothing_known: "None in what could be read and simulated; see the note at the top.",
  filter: "Filter by name, address or tcp/22",
  choose_service: "Choose a service for its trace command. A plain tcp or udp means all ports.",
  any_address: "any address",
  on_some_paths: "on some paths:",
  without_reply: "arrives without a reply:",
  not_simulated: "Not simulated from here:",
  no_sender: "This port is not bound or has no known IPv4 address, so what it reaches was not computed.",
  failed: "This view could not be shown; matrix.csv has the same connections.",
  owner: "owner",
  vm_id: "VM ID",
  port: "port ID",
  other_port: "other port",
  addresses: "addresses",
  state: "state",
};
const unpacked = {};
let projects, ends; // by ID; page.py has their fields
let traceOptions, grid;
let wholeCloud; // the first grid, which takes seconds for a large cloud

// A block is unpacked only when a view needs it, so that a large page opens quickly.
function unpack(id) {
  if (!unpacked[id]) {
    const binary = atob(document.getElementById(id).textContent);
    const bytes = new Uint8Array(binary.length);
    for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
    unpacked[id] = new Response(new Response(bytes).body.pipeThrough(new DecompressionStream("deflate"))).json();
  }
  return unpacked[id];
}

// Building blocks

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

const say = (name, number) => texts[name].replace("{n}", number.toLocaleString("en"));
const note = (...children) => element("p", { className: "small soft" }, ...children);
const link = (kind, id, text) => element("a", { href: `#${new URLSearchParams({ [kind]: id })}` }, element("bdi", {}, text));
const projectLink = (id) => (projects.has(id) ? link("project", id, projects.get(id).title) : "");
const panel = (id, title, ...children) => element("section", { id, className: "panel" }, element("h2", {}, title), ...children);
const wordsOf = (text) => text.toLowerCase().split(/\s+/).filter(Boolean);

// The first items, and a button that adds more. label: the name of that button's text.
function list(items, rowOf, first = FIRST_ROWS, label = "more") {
  if (!items.length) return note(document.getElementById("gaps") ? texts.nothing_known : texts.nothing);
  const rows = element("ul", { className: "rows" });
  const more = element("button", { className: label, onclick: () => add(FURTHER_ROWS) });
  function add(count) {
    rows.append(...items.slice(rows.children.length, rows.children.length + count).map(rowOf));
    const left = items.length - rows.children.length;
    Object.assign(more, { hidden: !left, textContent: say(label, left) });
  }
  add(first);
  return element("div", {}, rows, more);
}

// rank gives a number for each item. Those with the same keep their order.
function sorted(items, rank) {
  return items.map((item) => [rank(item), item]).sort(([one], [other]) => one - other).map(([, item]) => item);
}

function searchText({ id, name, vm_id, project, addresses }) {
  return [`${projects.get(project)?.name}/${name}`, id, `${project}/${vm_id}`, ...addresses].join(" ").toLowerCase();
}

// home: the project that the view is about, which goes without saying.
function endCell(end, addresses, home) {
  const name = end.is_port ? link("port", end.id, end.name) : element("bdi", {}, end.name);
  const project = end.project === home ? "" : note(projectLink(end.project));
  return element("div", {}, element("b", {}, name), " ", addresses === end.name ? "" : addresses, project);
}

// Connections

function connectionRow(connection, home) {
  const { from, to, result, services } = connection;
  const command = element("p", { className: "command", hidden: true });
  function showCommand(service) {
    const code = element("code", { className: "copy" }, traceCommand(connection, service, ends.get(to.id).addresses, traceOptions));
    command.replaceChildren(code);
    command.hidden = false;
    addCopyButton(code);
  }
  const cell = (end) => endCell(ends.get(end.id), end.text === "all" ? texts.any_address : end.text, home);
  const buttons = services.map((service) => element("button", { onclick: () => showCommand(service) }, serviceText(service)));
  const offered = element("div", { className: "services" }, result === "answered" ? "" : texts[result], ...buttons);
  return element("li", { className: "connection" }, cell(from), cell(to), offered, command);
}

// tcp/22 also finds tcp and tcp/1-1024, and an address the networks that hold it.
function matches({ from, to, services }, word) {
  const isService = /^(icmp|(tcp|udp|sctp)(\/\d+(-\d+)?)?)$/.test(word);
  if (isService) return commonServices(services, [parseService(word)]).length > 0;
  const isAddress = /^\d+(\.\d+){3}$/.test(word);
  if (isAddress) return [from, to].some((end) => has(end.spans(), addressNumber(word)) || ends.get(end.id).addresses.includes(word));
  return [from, to].some((end) => `${end.text} ${searchText(ends.get(end.id))}`.includes(word));
}

// The outside, the project's own, and then the others; VMs before routers.
function distance(id, home) {
  if (id === OUTSIDE) return 0;
  const end = ends.get(id);
  return (end.project === home ? 1 : 3) + (end.is_port ? 0 : 1);
}

// Connections that differ only in their far end are folded behind the first of them. far: "from" or "to".
function connectionList(connections, far, home) {
  const near = far === "from" ? "to" : "from";
  const groups = groupBy(connections, (connection) =>
    [distance(connection[far].id, home), connection[near].text, connection.result, connection.services.map(serviceText)].join(),
  );
  const rowOf = (connection) => connectionRow(connection, home);
  const groupRow = (group) => element("li", {}, list(group, rowOf, group.length > MAX_UNFOLDED ? 1 : MAX_UNFOLDED, "alike"));
  return list([...groups.values()], groupRow, FIRST_ROWS, "unlike");
}

function connectionPanel(id, connections, far, home, value = "") {
  const ordered = sorted(connections, (connection) => distance(connection[far].id, home));
  const found = element("div", {});
  const filter = element("input", { type: "search", value, placeholder: texts.filter, ariaLabel: texts.filter });
  filter.hidden = ordered.length <= FIRST_ROWS && !value;
  const title = element("span", {});
  filter.oninput = () => {
    const wanted = wordsOf(filter.value);
    const matching = ordered.filter((connection) => wanted.every((word) => matches(connection, word)));
    title.textContent = say(id, matching.length);
    found.replaceChildren(connectionList(matching, far, home));
  };
  filter.oninput();
  return panel(id, title, ordered.length ? note(texts.choose_service) : "", filter, found);
}

function peerPanel(id, connections, far, home) {
  connections.sort((one, other) => collator.compare(ends.get(one[far].id).name, ends.get(other[far].id).name));
  return connectionPanel(id, connections, far, home);
}

// Of one project, or of all. What everybody reaches comes first, and among that what has the most open ports.
function openPanel(home, filter) {
  const { matrix } = grid;
  const destinations = matrix.destinations.filter((destination) => home === undefined || ends.get(destination.id).project === home);
  const widestFirst = sorted(matrix.fromOutside(destinations), ({ services }) => -openPorts(services));
  return connectionPanel("open", sorted(widestFirst, ({ from }) => !from.text.startsWith("all")), "to", home, filter);
}

// The grid

const fromTemplate = (id) => document.getElementById(id).content.cloneNode(true);

// A group's name, linked to its view if it has one, and a second line.
function groupLabel(group) {
  const [first] = group;
  if (isInternet(first)) return [texts.internet, ""];
  const project = projects.get(first.project);
  if (group.length === 1) return [link("port", first.ports[0], first.name), project?.label ?? ""];
  const projectCount = new Set(group.map((member) => member.project)).size;
  const vmCount = say("vms", group.length);
  if (projectCount > 1) return [say("other_projects", projectCount), vmCount];
  const isWhole = group.length === grid.vms.filter((member) => member.project === first.project).length;
  return [link("project", first.project, project?.label ?? first.project), isWhole ? vmCount : say("other_vms", group.length)];
}

function gridHeading(group, scope) {
  const [name, detail] = groupLabel(group);
  const title = `${name.textContent ?? name} ${detail}`;
  return element("th", { scope, title }, element("b", {}, name), element("bdi", {}, detail));
}

function cellLines({ state, services, count, total }) {
  if (count) return [element("b", {}, count.toLocaleString("en")), say("of_vms", total)];
  if (!services) return [texts[state]];
  const lines = services.map(({ text, isLimited }) => (texts.short_services[text] ?? text) + (isLimited ? "*" : ""));
  if (lines.length <= MAX_CELL_LINES) return lines;
  return [...lines.slice(0, MAX_CELL_LINES - 1), say("more_services", lines.length - MAX_CELL_LINES + 1)];
}

function gridCell(cell, sources, targets) {
  const className = `reach-${cell.state}`;
  if (cell.state === "same") return element("td", { className });
  const href = `#${new URLSearchParams({ from: groupText(sources), to: groupText(targets) })}`;
  const lines = cellLines(cell).map((line) => element("span", {}, line));
  const caveat = cell.isUncertain ? element("i", { className: "reach-unknown", title: texts.uncertain }, "+?") : "";
  return element("td", { className }, element("a", { href, title: texts.states[cell.state] }, ...lines, caveat));
}

function gridPanel(rows, columns) {
  const cells = rows.map((sources) => grid.row(sources, columns));
  const rowOf = (sources, row) =>
    element("tr", {}, gridHeading(sources, "row"), ...columns.map((targets, column) => gridCell(cells[row][column], sources, targets)));
  const corner = element("td", {}, element("span", {}, texts.to), element("span", {}, texts.from));
  const head = element("thead", {}, element("tr", {}, corner, ...columns.map((targets) => gridHeading(targets, "col"))));
  const table = element("table", { className: "reach" }, head, element("tbody", {}, ...rows.map(rowOf)));
  const scrolling = element("div", { className: "scroll", tabIndex: 0 }, table);
  const hint = element("p", { className: "small soft swipe" }, texts.swipe);
  return panel("grid", texts.grid, hint, scrolling, ...gridLegend(cells.flat(), rows));
}

// Only what occurs in the grid is explained.
function gridLegend(cells, rows) {
  const states = Object.keys(texts.states).filter((state) => cells.some((cell) => cell.state === state));
  const keys = states.map((state) => element("span", {}, element("i", { className: `swatch reach-${state}` }), texts.states[state]));
  const notes = [
    cells.some((cell) => cell.count) && texts.counts,
    rows.some((sources) => sources.length > 1) && texts.groups,
    cells.some((cell) => cell.services?.some((service) => service.isLimited)) && texts.limited,
    cells.some((cell) => cell.isUncertain) && texts.uncertain,
    texts.choose_cell,
  ];
  return [element("div", { className: "legend small" }, ...keys), note(notes.filter(Boolean).join(" "))];
}

// Projects

function projectRow(project) {
  const name = element("b", {}, link("project", project.id, project.label));
  const marks = project.broken ? element("span", { className: "mark-fail" }, say("broken", project.broken)) : "";
  return element("li", {}, name, " ", element("span", { className: "soft" }, project.size), " ", marks);
}

async function drawingPanel(project, chosenPort) {
  const drawing = element("div", { innerHTML: (await unpack("drawings-data"))[project.id] });
  const chosen = [...drawing.querySelectorAll("a")].find((box) => parameters(box.hash).get("port") === chosenPort);
  chosen?.classList.add("chosen");
  chosen?.closest("details")?.toggleAttribute("open");
  const facts = note([project.size, project.name && project.id].filter(Boolean).join(" · "));
  return panel("drawing", project.title, facts, drawing, fromTemplate("legend"));
}

// Views. Each is a list of panels.

function startView() {
  const groups = [[grid.internet], ...split(grid.vms)];
  wholeCloud ??= gridPanel(groups, groups);
  return [
    element("div", { className: "beside" }, wholeCloud, fromTemplate("exposure-panel")),
    panel("projects", say("projects", projects.size), list([...projects.values()], projectRow)),
  ];
}

// What lies behind a cell: a finer grid, or the connections once either side is a single VM or the internet.
function cellView(sources, targets) {
  if (!sources.length || !targets.length) return startView();
  const title = element("h2", {}, groupLabel(sources)[0], " → ", groupLabel(targets)[0]);
  if (sources.length > 1 && targets.length > 1) return [title, gridPanel(split(sources), split(targets))];
  return [title, peerPanel("between", grid.connections(sources, targets), sources.length > 1 ? "from" : "to")];
}

function searchView(asked) {
  const wanted = wordsOf(asked);
  const isFound = (text) => wanted.every((word) => text.toLowerCase().includes(word));
  const isExact = (...values) => values.some((value) => value.toLowerCase() === wanted.join(" "));
  const ofProjects = [...projects.values()].filter((project) => isFound(`${project.name} ${project.id}`));
  const ofEnds = [...ends.values()].filter((end) => end.id !== OUTSIDE && isFound([searchText(end), ...end.also].join(" ")));
  // An address or UUID wins over a name that looks like one.
  const rank = (end) => (isExact(end.id, end.vm_id, ...end.addresses, ...end.also) ? 0 : 1 + !isExact(end.name));
  const endRow = (end) => element("li", {}, endCell(end, [...end.addresses, ...end.also].join(", ")));
  const projectList = list(sorted(ofProjects, (project) => !isExact(project.name)), projectRow);
  return [
    ofProjects.length ? panel("found-projects", say("projects", ofProjects.length), projectList) : "",
    panel("found", say("found", ofEnds.length), list(sorted(ofEnds, rank), endRow)),
  ];
}

async function projectView(project) {
  const own = grid.vms.filter((member) => member.project === project.id);
  const others = grid.vms.filter((member) => member.project !== project.id);
  const groups = [[grid.internet], ...split(own), others].filter((group) => group.length);
  return [await drawingPanel(project), own.length ? gridPanel(groups, groups) : "", openPanel(project.id)];
}

async function portView(port) {
  const data = await unpack("matrix-data");
  const { matrix } = grid;
  const senders = data.vms.filter((vm) => vm.port === port.id);
  const unknown = data.not_simulated.filter((entry) => senders.some((vm) => entry.sources.includes(vm.name)));
  const caveats = unknown.map((entry) => `${texts.not_simulated} ${entry.connections.join("; ")}: ${entry.reason}`);
  if (!senders.length) caveats.push(texts.no_sender);
  return [
    panel("port", port.name, portFacts(port), ...caveats.map((text) => element("p", { className: "card unknown small" }, text))),
    peerPanel("incoming", matrix.to(port.id), "from", port.project),
    peerPanel("outgoing", matrix.from(port.id), "to", port.project),
    await drawingPanel(projects.get(port.project), port.id),
  ];
}

function portFacts(port) {
  const siblings = [...ends.values()].filter((end) => port.vm_id && end.vm_id === port.vm_id && end !== port);
  const facts = [
    [texts.owner, projectLink(port.project)],
    [texts.addresses, port.addresses.join(", ")],
    [texts.vm_id, port.vm_id],
    [texts.port, port.id],
    ...siblings.map((other) => [texts.other_port, link("port", other.id, other.addresses.join(", ") || other.id)]),
    ...port.marks.map(([status, text]) => [texts.state, element("span", { className: `mark-${status}` }, text)]),
  ];
  const known = facts.filter(([, value]) => value);
  return element("dl", {}, ...known.flatMap(([label, value]) => [element("dt", {}, label), element("dd", {}, value)]));
}

const parameters = (hash) => new URLSearchParams(hash.slice(1));

async function viewOf(asked) {
  const index = await unpack("index-data");
  traceOptions = index.traceOptions;
  projects ??= new Map(index.projects.map((project) => [project.id, project]));
  ends ??= new Map(index.ends.map((end) => [end.id, end]));
  grid ??= new Grid(await unpack("matrix-data"));
  if (asked.has("from") && asked.has("to")) return cellView(grid.group(asked.get("from")), grid.group(asked.get("to")));
  if (asked.has("open")) return [openPanel(undefined, asked.get("open"))];
  if (ends.get(asked.get("port"))?.is_port) return portView(ends.get(asked.get("port")));
  if (projects.has(asked.get("project"))) return projectView(projects.get(asked.get("project")));
  // A bookmark of something that is gone becomes a search that finds nothing.
  const [searchTerm] = asked.values();
  return searchTerm ? searchView(searchTerm) : startView();
}

async function show() {
  const { hash } = location;
  view.ariaBusy = true;
  finder.value = parameters(hash).get("find") ?? "";
  const panels = await viewOf(parameters(hash)).catch((error) => [element("p", { className: "card" }, `${texts.failed} ${error}`)]);
  if (hash !== location.hash) return; // the reader has gone on meanwhile
  view.replaceChildren(...panels);
  document.getElementById("back").hidden = Boolean(document.getElementById("exposure"));
  view.ariaBusy = false;
  scrollTo(0, 0);
}

finder.hidden = false;
finder.addEventListener("input", () => {
  // One step in the history for a search, not one for each letter.
  const method = parameters(location.hash).has("find") ? "replaceState" : "pushState";
  history[method](null, "", `#${new URLSearchParams({ find: finder.value })}`);
  show();
});
addEventListener("hashchange", show);
show();
