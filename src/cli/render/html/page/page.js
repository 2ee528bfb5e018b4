/**
 * @module The browser script of the HTML report. It draws and filters the matrix and the list of changes from
 * `PageData` (../page-data.ts). Strings are only inserted as text nodes, never as HTML. Long lists are paginated so
 * that large fleets load quickly.
 */
const query = (selector) => document.querySelector(selector);
const { states, texts, bodies, circuits } = JSON.parse(query("#data").textContent);
const [form, dialog] = [query("#filters"), query("dialog")];

/** The number of items of each type that are drawn before a "Show more" button appears. */
const pageSizes = { cells: 2400, rows: 50, variants: 3, lines: 40, hosts: 12 };
/** The number of hosts above which identical hosts are grouped by default. */
const groupingThreshold = 20;
let isPrinting = false;

for (const circuit of circuits) {
  circuit.cells = circuit.cells.map(([host, step, subject, why, state, body, form, isFoldable]) => {
    const words = { host: texts[host], step: texts[step], subject: texts[subject], why: texts[why] };
    return {
      ...words,
      state: states[state],
      body,
      form,
      isFoldable,
      row: `${step} ${subject} ${why} ${state}`,
    };
  });
}
const allCells = circuits.flatMap(({ cells }) => cells);

const isChange = ({ state }) => state.name !== "none" && state.name !== "left_out";
/**
 * Checks whether a matrix cell also belongs in the list of changes. Resources that could not be read appear only in the
 * matrix.
 */
const isListed = (cell) => isChange(cell) && cell.state.name !== "unread";
const distinct = (cells, field) => [...new Set(cells.map((cell) => cell[field]))];
const byName = new Intl.Collator("en", { numeric: true }).compare;
const sortedHosts = (cells) => distinct(cells, "host").sort(byName);
const formatCount = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
const groups = (items, keyOf) => [...Map.groupBy(items, keyOf).values()];

/** Creates a DOM element. The name consists of a tag and optional classes, such as `span.mark.red`. */
function element(name, properties, ...children) {
  const [tag, ...classes] = name.split(".");
  const node = Object.assign(document.createElement(tag), properties);
  node.classList.add(...classes);
  node.append(...children);
  return node;
}

/**
 * Appends the first page of items to the parent. Returns a "Show more" button, or an empty string if all items were
 * drawn.
 */
function drawPaginated(parent, items, size, noun, draw) {
  let drawn = 0;
  const button = element("button.more", { type: "button" });
  const next = (count) => {
    for (const item of items.slice(drawn, drawn + count)) parent.append(draw(item));
    drawn += count;
    button.textContent = `Show more (${formatCount(items.length - drawn, noun)} left)`;
    if (drawn >= items.length) button.remove();
  };
  button.onclick = () => next(drawn * 3);
  next(isPrinting ? items.length : size);
  return drawn < items.length ? button : "";
}

const glyph = ({ name, mark }) => ({ none: "·", adopted: "=", left_out: "∕" })[name] ?? (mark.trim() || "○");
const createMark = (state) =>
  element(`span.mark.${state.color}.${state.name}`, { ariaHidden: "true" }, glyph(state));

// The list of changes.

function hostNames(cells) {
  const names = element("span", {});
  const draw = (host) => element("span.host", {}, `${host} `);
  return element(
    "p.hosts",
    {},
    names,
    drawPaginated(names, sortedHosts(cells), pageSizes.hosts, "host", draw),
  );
}

function diffLine(index) {
  const line = texts[index];
  return element({ "+": "ins.green", "-": "del.red", "~": "span.yellow" }[line[0]] ?? "span", {}, line);
}

/** Draws one variant of a diff, together with the hosts that it applies to. */
function variantBlock(cells) {
  const [{ body, host }] = cells;
  const diff = element("pre.diff", {});
  const more = drawPaginated(diff, bodies[body], pageSizes.lines, "line", diffLine);
  const note =
    distinct(cells, "body").length > 1 ? `The context lines differ by host and are shown for ${host}.` : "";
  return element("div.form", {}, hostNames(cells), diff, more, element("p.note", {}, note));
}

/** Draws one entry in the list of changes. It covers a step on all hosts that have the same action and reason. */
function rowBlock(cells) {
  const [{ state, step, subject, why }] = cells;
  const variants = groups(cells, (cell) => cell.form);
  const reason = `${why || state.label}${variants.length > 1 ? `; differs by host (${variants.length} variants)` : ""}`;
  const title = element("h3", {}, createMark(state), `${step} `, element("code", {}, subject));
  const list = element("div", {});
  const more = drawPaginated(list, variants, pageSizes.variants, "variant", variantBlock);
  return element("article", {}, element("header", {}, title, element("p", {}, reason)), list, more);
}

function changeList(cells) {
  const list = element("div", {});
  const rows = groups(cells, (cell) => cell.row);
  return element("div.changes", {}, list, drawPaginated(list, rows, pageSizes.rows, "row", rowBlock));
}

// The matrix.

/** Creates a button that opens the detail panel for the given cells. */
function createDetailButton(title, cells, content, ariaLabel = title) {
  const onclick = () => {
    query("#detail-title").textContent = title;
    query("#detail").replaceChildren(changeList(cells));
    dialog.showModal();
  };
  return element("button", { type: "button", tabIndex: -1, title: ariaLabel, ariaLabel, onclick }, content);
}

/**
 * Draws one row of the matrix.
 *
 * @param cells the cells of one host, or of a group of identical hosts
 * @param usual the most frequent reason for each step
 */
function matrixRow(cells, usual) {
  const hosts = sortedHosts(cells);
  const name = hosts.length > 2 ? `${hosts[0]} and ${hosts.length - 1} more` : hosts.join(", ");
  const byStep = Map.groupBy(cells, (cell) => cell.step);
  const columns = [...usual].map(([step, usualWhy]) => {
    const own = byStep.get(step);
    if (own === undefined) return element("td", {});
    const [title, { state, why }] = [`${step} on ${name}`, own.at(-1)];
    const tag = why === usualWhy || why === "" ? "td" : "td.unusual";
    return element(tag, {}, createDetailButton(title, own, createMark(state), `${title}: ${state.label}`));
  });
  return element(
    "tr",
    {},
    element("th", { scope: "row" }, createDetailButton(name, cells, name)),
    ...columns,
  );
}

/**
 * Splits cells into matrix rows. If identical hosts are grouped, the smallest groups come first because outliers matter
 * most to a reviewer.
 */
function hostRows(cells) {
  const hosts = groups(cells, (cell) => cell.host).sort(([a], [b]) => byName(a.host, b.host));
  if (!form.fold.checked) return hosts;
  const alike = groups(hosts, (own) => own.map(({ step, state, why }) => step + state.name + why).join("\n"));
  return alike.sort((a, b) => a.length - b.length).map((group) => group.flat());
}

function matrix(name, cells) {
  const byStep = Map.groupBy(cells, (cell) => cell.step);
  const steps = [...byStep.keys()];
  const usualWhy = (own) => groups(own, ({ why }) => why).sort((a, b) => b.length - a.length)[0][0].why;
  const usual = new Map(steps.map((step) => [step, usualWhy(byStep.get(step))]));
  const heads = steps.map((step) =>
    element("th", { scope: "col" }, createDetailButton(step, byStep.get(step), element("span", {}, step))),
  );
  const head = element("thead", {}, element("tr", {}, element("td", {}), ...heads));
  const body = element("tbody", {});
  const size = Math.ceil(pageSizes.cells / Math.max(steps.length, 24));
  const more = drawPaginated(body, hostRows(cells), size, "row", (row) => matrixRow(row, usual));
  const table = element(
    "table",
    { role: "grid", ariaLabel: `Hosts and steps of ${name}`, onkeydown: moveFocus },
    head,
    body,
  );
  table.classList.toggle("dense", steps.length > 8);
  body.querySelector("td button").tabIndex = 0;
  return element("div", {}, element("div.matrix", {}, table), more);
}

/**
 * Moves the focus within the matrix with the arrow keys, so that the matrix is a single tab stop. Source: WAI-ARIA
 * Authoring Practices, "Grid".
 */
function moveFocus(event) {
  const table = event.currentTarget;
  const { cellIndex: x, parentElement: row } = event.target.closest("td, th");
  const buttons = (cells) => cells.flatMap((cell) => cell.firstChild ?? []);
  const across = buttons([...row.cells]);
  const down = buttons([...table.rows].map(({ cells }) => cells[x]));
  const moves = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity };
  const by = { ...moves, ArrowUp: -1, ArrowDown: 1, PageUp: -10, PageDown: 10 }[event.key];
  if (by === undefined || event.altKey) return;
  const line = event.key in moves ? across : down;
  const next = line[Math.max(0, Math.min(line.length - 1, line.indexOf(event.target) + by))];
  event.preventDefault();
  table.querySelector('[tabindex="0"]').tabIndex = -1;
  next.tabIndex = 0;
  next.focus();
}

// Filters.

/**
 * Creates a filter from host patterns, which support the wildcards `*` and `?` and the prefix `!` for exclusion. A
 * plain word that is not a host name matches as a substring.
 */
function hostFilter(text) {
  const names = new Set(distinct(allCells, "host"));
  const pattern = (word) => {
    const source = word
      .replace(/[^\w*?]/g, "\\$&")
      .replace(/\*+/g, ".*")
      .replaceAll("?", ".");
    return new RegExp(names.has(word) || /[*?]/.test(word) ? `^${source}$` : source, "i");
  };
  const words = text.split(/[\s,]+/).filter((word) => word !== "" && word !== "!");
  const wanted = words.filter((word) => word[0] !== "!").map(pattern);
  const unwanted = words.filter((word) => word[0] === "!").map((word) => pattern(word.slice(1)));
  const fits = (patterns, host) => patterns.some((one) => one.test(host));
  return ({ host }) => (wanted.length === 0 || fits(wanted, host)) && !fits(unwanted, host);
}

function textFilter(text) {
  if (text === "") return () => true;
  const found = new Set(texts.filter((one) => one.toLowerCase().includes(text)));
  const inBody = bodies.map((lines) => lines.some((line) => found.has(texts[line])));
  return ({ host, step, subject, why, body }) =>
    inBody[body] || [host, step, subject, why].some((one) => found.has(one));
}

function currentFilter() {
  const chosen = new FormData(form).getAll("state");
  const [step, why, onlyChanges] = [form.step.value, form.why.value, form.changes.checked];
  const filters = [
    (cell) => (chosen.length > 0 ? chosen.includes(cell.state.name) : !onlyChanges || isChange(cell)),
    (cell) => (step === "" || cell.step === step) && (why === "" || cell.why === why),
    hostFilter(form.host.value),
    textFilter(form.text.value.trim().toLowerCase()),
  ];
  return (cell) => filters.every((filter) => filter(cell));
}

function circuitSection({ name, tally, cells }) {
  const title = element("h2", {}, `${name} `, element("small", {}, tally));
  const listed = cells.filter(isListed);
  listed.sort((a, b) => (b.state.name === "failed") - (a.state.name === "failed"));
  const [shown, folded] = [
    listed.filter((cell) => !cell.isFoldable),
    listed.filter((cell) => cell.isFoldable),
  ];
  return element("section", {}, title, matrix(name, cells), changeList(shown), foldedList(folded));
}

/** Draws the bookkeeping changes below a line that expands them. */
function foldedList(cells) {
  if (cells.length === 0) return "";
  const counts = groups(cells, (cell) => cell.state).map((own) => `${own.length} ${own[0].state.label}`);
  const summary = element("summary", {}, `No effect on hosts: ${counts.join(", ")}`);
  return element("details", { open: isPrinting }, summary, changeList(cells));
}

function draw() {
  const filter = currentFilter();
  const shown = circuits.map((circuit) => ({ ...circuit, cells: circuit.cells.filter(filter) }));
  query("#circuits").replaceChildren(...shown.filter(({ cells }) => cells.length > 0).map(circuitSection));
  const hidden = allCells.filter((cell) => isListed(cell) && !filter(cell)).length;
  const hosts = distinct(
    shown.flatMap(({ cells }) => cells),
    "host",
  ).length;
  // A reviewer must be able to see that the filters hide some changes before approving the plan.
  query("#status").textContent =
    `${formatCount(hosts, "host")} shown.${hidden === 0 ? "" : ` The filters hide ${formatCount(hidden, "change")}.`}`;
  query("#status").classList.toggle("filtered", hidden > 0);
}

function fillFilters() {
  for (const field of ["step", "why"])
    for (const text of distinct(allCells, field)) if (text !== "") form[field].add(new Option(text, text));
  const byState = Map.groupBy(allCells, (cell) => cell.state);
  for (const state of states.filter((one) => byState.has(one))) {
    const box = element("input", { type: "checkbox", name: "state", value: state.name });
    const text = `${byState.get(state).length.toLocaleString("en")} ${state.label}`;
    query("#states").append(element("label.chip", {}, box, createMark(state), text));
  }
  form.changes.checked = allCells.some(isChange);
  form.fold.checked = distinct(allCells, "host").length > groupingThreshold;
  form.hidden = false;
}

/** Restores the filters from the URL fragment, so that a shared link opens the same view. */
function restoreFiltersFromUrl() {
  const params = new URLSearchParams(location.hash.slice(1));
  for (const input of params.size === 0 ? [] : form.elements) {
    if (input.type === "checkbox") input.checked = params.getAll(input.name).includes(input.value);
    else input.value = params.get(input.name) ?? "";
  }
  draw();
}

function setPrinting({ type }) {
  isPrinting = type === "beforeprint";
  for (const details of document.querySelectorAll("details")) details.open = isPrinting;
  draw();
}

form.onsubmit = (event) => event.preventDefault();
form.oninput = () => {
  draw();
  history.replaceState(null, "", `#${new URLSearchParams(new FormData(form))}`);
};
dialog.onclick = ({ target }) => {
  if (target === dialog || target === query("#close")) dialog.close();
};
addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target.matches("[type=search], select")) return;
  event.preventDefault();
  form.text.focus();
});
addEventListener("hashchange", restoreFiltersFromUrl);
addEventListener("beforeprint", setPrinting);
addEventListener("afterprint", setPrinting);
if (allCells.length > 0) {
  fillFilters();
  restoreFiltersFromUrl();
}
