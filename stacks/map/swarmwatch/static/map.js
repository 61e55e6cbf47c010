// Draws what /api/cluster serves, and asks for it again and again.
import { h, render } from "./dom.js";

const POLL_MS = 1000;
const STALE_SECONDS = 20;
const MOST_PROBLEMS = 8;
const HUES = [212, 152, 28, 282, 190, 338, 92, 250, 52, 312];
const HEADLINES = { good: "Everything runs", warn: "Running, with warnings", bad: "Needs attention" };
const ERRORS = {
  starting: ["Reading the Swarm", "The first picture is on its way."],
  no_quorum: ["The managers have no quorum", "Tasks keep running, but nothing is rescheduled. doctor.yml says what to do."],
  unreachable: ["No manager answers", "The map cannot reach Docker's API. doctor.yml says why."],
  offline: ["The map does not answer", "This page keeps trying."],
};
const OUTCOMES = {
  stops: ["bad", "stops"],
  restarts_empty: ["bad", "restarts without its data"],
  restarts: ["warn", "restarts elsewhere"],
  continues: ["good", "keeps running"],
};
const KINDS = { volume: "volume", folder: "host folder", shared: "shared volume, stored elsewhere" };

const state = { cluster: null, error: "starting", etag: "", readAt: null, skew: 0, selected: null, filter: "" };
let services = new Map();

const plural = (count, word) => `${count} ${word}${count === 1 ? "" : "s"}`;
const gigabytes = bytes => `${Number((bytes / 2 ** 30).toFixed(1))} GB`;
const mark = (level, text) => h("span", { class: `mark ${level}` }, h("i", { "aria-hidden": true }), text);
const breakable = name => name.split("_").map((part, place) => place ? ["_", h("wbr"), part] : part);
const matches = name => name.toLowerCase().includes(state.filter);
const isJob = service => service.mode.endsWith("-job");
const sum = (list, value) => list.reduce((total, one) => total + value(one), 0);

function span(seconds) {
  for (const [unit, length, least] of [["d", 86400, 2], ["h", 3600, 2], ["min", 60, 1]]) {
    if (seconds >= length * least) return `${Math.floor(seconds / length)} ${unit}`;
  }
  return `${Math.max(0, Math.floor(seconds))} s`;
}

function shortName({ name, stack }) {
  return stack && name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

function tile(label, value, of) {
  const level = value >= of ? "good" : value ? "warn" : "bad";
  const share = of ? Math.min(100, 100 * value / of) : 0;
  const ring = { cx: 22, cy: 22, r: 19 };
  return h("div", { class: `card tile ${level}` },
    h("svg", { viewBox: "0 0 44 44", "aria-hidden": true },
      h("circle", ring), share > 0 && h("circle", { ...ring, pathLength: 100, vars: { share } })),
    h("div", null, h("b", null, value, h("span", null, ` / ${of}`)), h("small", null, label)));
}

function tiles({ nodes, quorum, services: all }) {
  const lasting = all.filter(service => !isJob(service));
  return h("section", { key: "tiles", class: "tiles", "aria-label": "In numbers" },
    tile("nodes ready", sum(nodes, node => node.state === "ready"), nodes.length),
    tile(`managers · ${quorum.margin > 0 ? quorum.margin : "none"} may fail`, quorum.reachable, quorum.managers),
    tile("services healthy", sum(all, service => service.level === "good"), all.length),
    tile("tasks running", sum(lasting, one => Math.min(one.running, one.desired)), sum(lasting, one => one.desired)));
}

function chip(task) {
  const service = services.get(task.service);
  const slot = task.slot ? `.${task.slot}` : "";
  return h("li", {
    key: task.id,
    class: `chip ${task.state}${task.old ? " old" : ""}${service.mixed && !task.old ? " new" : ""}`,
    vars: { hue: service.hue },
    title: `${task.service}${slot}: ${task.state}, ${task.tag}${task.old ? " (old release)" : ""}`,
    "data-service": task.service, "data-state": task.state, "data-tag": task.tag,
  }, shortName(service) + slot, h("span", null, task.tag), task.state !== "running" && h("em", null, task.state));
}

function nodeWords(node) {
  if (node.maintenance) return `${node.state}, maintenance`;
  return node.availability === "active" ? node.state : `${node.state}, ${node.availability}`;
}

function nodeCard(node) {
  const tasks = node.tasks.filter(task => matches(task.service));
  const selected = node.id === state.selected;
  const kept = sum(node.data, one => one.kind !== "shared");
  return h("div", {
    key: node.id, class: `node ${node.level}${selected ? " selected" : ""}`,
    "data-node": node.name, "data-id": node.id,
  },
    h("div", { class: "top" },
      h("h4", null, h("button", { "aria-expanded": selected }, node.name)),
      h("span", { class: `role ${node.role}` }, node.role),
      mark(node.level, nodeWords(node))),
    h("p", null, `${node.cpus} CPU · ${gigabytes(node.memory)}`, kept > 0 && " · holds data"),
    tasks.length
      ? h("ul", { class: "chips", "aria-label": `Tasks on ${node.name}` }, tasks.map(chip))
      : h("p", null, node.tasks.length ? "no matching tasks" : "no tasks"));
}

function zones({ nodes, unplaced }) {
  const waiting = unplaced.filter(task => matches(task.service));
  const reasons = new Set(waiting.filter(task => task.reason).map(task => `${task.service}: ${task.reason}`));
  return h("section", { class: "area-nodes", "aria-label": "Nodes" },
    h("h2", null, "Nodes by zone", h("small", null, "Select a node to see what depends on it")),
    h("div", { class: "zones" }, [...new Set(nodes.map(node => node.zone))].map(zone => {
      const members = nodes.filter(node => node.zone === zone);
      return h("div", { key: zone, class: "card zone" },
        h("div", { class: "head" },
          h("h3", null, zone ? `Zone ${zone}` : "Without a zone"), h("small", null, plural(members.length, "node"))),
        h("div", { class: "members" }, members.map(nodeCard)));
    })),
    waiting.length > 0 && h("div", { class: "card unplaced" },
      h("h3", null, "Waiting for a node"), h("ul", { class: "chips" }, waiting.map(chip)),
      [...reasons].map(text => h("p", null, text))));
}

function serviceRow(service) {
  const { tasks, hue, mixed } = services.get(service.name);
  const done = sum(tasks, task => task.state === "running" && !task.old);
  const old = [...new Set(tasks.filter(task => task.old && task.tag !== service.tag).map(task => task.tag))];
  let words = `${service.running} of ${service.desired}`;
  if (service.stopped) words = "stopped";
  else if (isJob(service)) words = service.desired ? "job runs" : "job ended";
  const note = service.note.endsWith("tasks run") ? "" : service.note;
  return h("div", { key: service.name, class: "service", vars: { hue }, "data-name": service.name },
    h("h4", null, h("i", { "aria-hidden": true }), shortName(service)),
    h("p", { title: `${service.image}:${service.tag}` },
      old.length > 0 && `${old.join(", ")} → `, h("b", null, service.tag), ` · ${note || service.mode}`,
      mixed && h("progress", { max: service.desired || 1, value: done, "aria-label": "Tasks of the new release" })),
    mark(service.level, words));
}

function stacks(cluster) {
  const cards = cluster.stacks.map(stack => {
    const own = cluster.services.filter(service => service.stack === stack.name && matches(service.name));
    const failed = stack.last_verdict && stack.last_verdict !== "converged";
    return own.length > 0 && h("div", { key: stack.name, class: "card stack" },
      h("div", { class: "head" },
        h("h3", null, stack.name || "Without a stack"),
        h("small", null,
          stack.locked && mark("warn", "a playbook is running"),
          failed && mark("warn", `last attempt: ${stack.last_verdict.replace("_", " ")}`),
          stack.release != null && `release ${stack.release} · ${stack.tag}`)),
      own.map(serviceRow));
  }).filter(Boolean);
  return h("section", { class: "area-services", "aria-label": "Services" },
    h("h2", null, "Services"),
    cards.length ? cards : h("p", { class: "card empty" }, state.filter ? "No service matches." : "None yet."));
}

function meter(label, used, of, words) {
  return h("label", { class: "meter" },
    h("span", null, label), h("span", null, `${words(used)} of ${words(of)}`),
    h("progress", { max: of || 1, value: used }));
}

function details(node) {
  const down = node.state === "down";
  const effects = node.impact.map(({ service, outcome, text }) =>
    h("li", { key: service, "data-outcome": outcome }, h("b", null, service), mark(...OUTCOMES[outcome]), h("p", null, text)));
  const data = node.data.map(one => h("li", null, h("b", null, one.name), h("p", null, `${KINDS[one.kind]} · ${one.service}`)));
  return h("section", { key: "details", id: "details", class: "card details", tabindex: -1, "aria-label": `Node ${node.name}` },
    h("div", { class: "head" },
      h("h3", null, node.name), mark(node.level, nodeWords(node)), h("button", { id: "close" }, "Close")),
    h("p", null, `${node.role} · ${node.address} · Docker ${node.engine}`),
    meter("CPUs reserved", node.reserved_cpus, node.cpus, String),
    meter("Memory reserved", node.reserved_memory, node.memory, gigabytes),
    h("h4", null, down ? "Data that is out of reach" : "Data on this node"),
    data.length ? h("ul", null, data) : h("p", null, "No service keeps data here."),
    !down && [
      h("h4", null, `If ${node.name} dies`),
      node.loses_quorum && h("p", { class: "notice bad" }, "The cluster loses its quorum: nothing can be changed or rescheduled."),
      effects.length ? h("ul", null, effects) : h("p", null, "No task runs here."),
    ]);
}

function events(list) {
  const now = Date.now() / 1000 + state.skew;
  return h("section", { key: "events", "aria-label": "Events" },
    h("h2", null, "Recent events"),
    list.length ? h("ol", { class: "card events" }, list.map(event => {
      const when = new Date(event.when * 1000);
      return h("li", { class: event.level },
        h("div", { class: "what" },
          h("span", null, breakable(event.subject), " ", h("span", { class: "verdict" }, event.what)),
          h("time", { datetime: when.toISOString(), title: when.toLocaleString() }, `${span(now - event.when)} ago`)),
        event.detail && h("p", null, event.detail));
    })) : h("p", { class: "card empty" }, "Nothing has happened yet."));
}

function problems(list) {
  const more = list.length - MOST_PROBLEMS;
  return list.length > 0 && h("ul", { key: "problems", class: "problems", "aria-label": "Problems" },
    list.slice(0, MOST_PROBLEMS).map(one => h("li", { class: `notice ${one.level}` }, one.text)),
    more > 0 && h("li", { class: "notice" }, `and ${more} more`));
}

function drawHeader() {
  const age = state.readAt == null ? null : (Date.now() - state.readAt) / 1000;
  const stale = Boolean(state.error) || age > STALE_SECONDS;
  const level = state.error ? (state.error === "starting" ? "warn" : "bad") : state.cluster.level;
  const headline = state.error ? ERRORS[state.error][0] : HEADLINES[level];
  document.title = `${headline} · Swarm map`;
  document.body.classList.toggle("stale", stale);
  render(document.getElementById("headline"), [mark(level, headline)]);
  render(document.getElementById("age"), age == null ? [] : [`${stale ? "last picture" : "live · read"} ${span(age)} ago`]);
}

function draw() {
  const { cluster, error } = state;
  const node = cluster?.nodes.find(one => one.id === state.selected);
  drawHeader();
  render(document.getElementById("map"), [
    error && h("p", { key: "error", id: "error", class: `notice ${error === "starting" ? "warn" : "bad"}` }, ERRORS[error][1]),
    cluster && problems(cluster.problems),
    cluster && tiles(cluster),
    cluster && h("div", { key: "layout", class: "layout" },
      zones(cluster), stacks(cluster), h("div", { class: "area-side" }, node && details(node), events(cluster.events))),
  ].filter(Boolean));
}

function index(cluster) {
  services = new Map(cluster.services.map((service, number) =>
    [service.name, { ...service, hue: HUES[number % HUES.length], tasks: [], mixed: false }]));
  for (const task of [...cluster.nodes.flatMap(node => node.tasks), ...cluster.unplaced]) {
    if (task.state === "lost") continue;
    const service = services.get(task.service);
    service.tasks.push(task);
    service.mixed ||= task.old;
  }
}

// Returns whether there is something new to draw.
async function load() {
  const response = await fetch("api/cluster", {
    headers: state.etag ? { "If-None-Match": state.etag } : {}, signal: AbortSignal.timeout(5000),
  });
  if (response.status === 401) location.assign("login");
  if (!response.ok && response.status !== 304) throw new Error(`status ${response.status}`);
  const age = response.headers.get("X-Age-Seconds");
  state.readAt = age == null ? null : Date.now() - 1000 * age;
  // Events have the cluster's times, and the viewer's clock may be wrong.
  state.skew = (Date.parse(response.headers.get("Date")) - Date.now()) / 1000 || 0;
  if (response.status === 304) return false;
  Object.assign(state, await response.json(), { etag: response.headers.get("ETag") });
  if (state.cluster) index(state.cluster);
  return true;
}

async function tick(count) {
  setTimeout(tick, POLL_MS, count + 1);
  if (document.hidden || state.loading) return;
  state.loading = true;
  const fresh = await load().catch(() => Object.assign(state, { error: "offline", etag: "" }));
  state.loading = false;
  if (fresh || count % 5 === 0) draw();
  else drawHeader();
}

function select(id) {
  const before = state.selected;
  state.selected = id;
  draw();
  if (id) document.getElementById("details")?.focus();
  else document.querySelector(`[data-id="${CSS.escape(before)}"] button`)?.focus();
}

document.addEventListener("click", ({ target }) => {
  const id = target.closest(".node")?.dataset.id;
  if (id) select(id === state.selected ? null : id);
  else if (target.id === "close") select(null);
});
document.addEventListener("keydown", ({ key }) => {
  if (key === "Escape" && state.selected) select(null);
});
document.getElementById("filter").addEventListener("input", ({ target }) => {
  state.filter = target.value.trim().toLowerCase();
  draw();
});
tick(0);
