/** @module Groups the routes of all hosts, and formats the output of `conn3x access`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { labelInvisibleCharacters, sanitizeLine } from "../../diagnostics/terminal-text.ts";
import type { AccessRoute, HostAccess } from "../../survey/index.ts";
import { compareText } from "../../values/set-order.ts";
import { renderTable } from "../history/record-text.ts";
import { formatCount } from "./format-count.ts";

const typeOrder: readonly AccessRoute["type"][] = ["uid", "group", "sudo", "key", "password", "superuser"];

/** The results of all hosts. Hosts with an equal route or source share its row. */
export class AccessReport {
  /** The hosts by the JSON text of a row, which keeps no host's response in memory as a substring would. */
  readonly #routes = new Map<string, Set<string>>();
  readonly #unlisted = new Map<string, Set<string>>();
  readonly #read = new Set<string>();
  readonly #selected: readonly string[];

  constructor(selected: readonly string[]) {
    this.#selected = selected;
  }

  add(host: string, { routes, unlisted }: HostAccess): void {
    const addRow = (rows: Map<string, Set<string>>, row: object, key = JSON.stringify(row)) =>
      rows.getOrInsertComputed(key, () => new Set()).add(host);
    for (const route of routes) addRow(this.#routes, { ...route, step: route.step ?? null });
    for (const source of unlisted) addRow(this.#unlisted, { source });
    this.#read.add(host);
  }

  /** Returns the rows in an order that does not depend on the order of the responses. The properties are those of `-json`. */
  summarize() {
    const list = <Row>(
      rows: ReadonlyMap<string, ReadonlySet<string>>,
    ): (Row & { readonly hosts: readonly string[] })[] =>
      [...rows]
        .sort(([a], [b]) => compareText(a, b))
        .map(([key, hosts]) => ({ ...JSON.parse(key), hosts: [...hosts].sort(compareText) }));
    return {
      routes: list<AccessRoute>(this.#routes).sort(
        (a, b) =>
          Number(a.type === "superuser") - Number(b.type === "superuser") ||
          compareText(a.account, b.account) ||
          typeOrder.indexOf(a.type) - typeOrder.indexOf(b.type),
      ),
      unlisted: list<{ readonly source: string }>(this.#unlisted),
      read_hosts: this.#selected.filter((host) => this.#read.has(host)),
      unread_hosts: this.#selected.filter((host) => !this.#read.has(host)),
    };
  }
}

type AccessSummary = ReturnType<AccessReport["summarize"]>;

export const accessJson = (summary: AccessSummary, diagnostics: readonly Diagnostic[]): string =>
  JSON.stringify(
    { format_version: "1.0", ...summary, diagnostics: diagnostics.map(diagnosticJson) },
    undefined,
    2,
  );

/** Formats the routes as a table, followed by the gaps and a summary. A host's free text is in the last column. */
export function accessText(
  { routes, unlisted, read_hosts: read, unread_hosts: unread }: AccessSummary,
  isSearch: boolean,
): string {
  const total = read.length + unread.length;
  const formatHosts = (hosts: readonly string[]) =>
    total > 3 && hosts.length === total ? `all ${total} hosts` : hosts.join(",");
  const rows = routes.map(({ account, type, hosts, step, detail, comment, options, file, expires }) => {
    const remarks = [file && `in ${file}`, expires && `account expires ${expires}`, options].filter(Boolean);
    const text = [detail, remarks.length > 0 && `[${remarks.join("; ")}]`, comment].filter(Boolean).join(" ");
    return [account, type, formatHosts(hosts), step ?? "unmanaged", text].map(labelInvisibleCharacters);
  });
  const hosts = `${unread.length > 0 ? `${read.length} of ` : ""}${formatCount(total, "host")}`;
  const gaps = [
    ...unlisted.map(({ source, hosts }) => `Not listed on ${formatHosts(hosts)}: ${source}`),
    ...(unread.length > 0 ? [`Not read: ${formatHosts(unread)}`] : []),
  ];
  const found = formatCount(new Set(routes.flatMap((route) => route.hosts)).size, "host");
  const result = !isSearch
    ? `Listed the routes to root on ${hosts}.`
    : `Searched ${hosts}. The key was ${routes.length > 0 ? `found on ${found}` : "not found"}.`;
  return [
    rows.length > 0 ? renderTable([["ACCOUNT", "ROUTE", "HOSTS", "STEP", "DETAIL"], ...rows]) : "",
    gaps.map((line) => `${labelInvisibleCharacters(sanitizeLine(line))}\n`).join(""),
    `${result}${gaps.length > 0 ? " The result is incomplete." : ""}\n`,
  ]
    .filter(Boolean)
    .join("\n");
}
