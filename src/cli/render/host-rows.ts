/** @module Groups the equal results of hosts into rows, for reports such as `conn3x access`. */
import { labelInvisibleCharacters, sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { compareText } from "../../values/set-order.ts";
import { formatCount } from "./format-count.ts";

export type WithHosts<Row> = Row & { readonly hosts: readonly string[] };

/** Rows of plain JSON, each with the hosts that share it. */
export class HostRows<Row extends object> {
  /** The hosts by the JSON text of a row, which keeps no host's response in memory as a substring would. */
  readonly #hosts = new Map<string, Set<string>>();

  add(host: string, row: Row): void {
    this.#hosts.getOrInsertComputed(JSON.stringify(row), () => new Set()).add(host);
  }

  /** Returns the rows in an order that does not depend on the order of the responses. */
  list(): WithHosts<Row>[] {
    return [...this.#hosts]
      .sort(([a], [b]) => compareText(a, b))
      .map(([key, hosts]) => ({ ...JSON.parse(key), hosts: [...hosts].sort(compareText) }));
  }
}

/** The selected hosts. The properties are those of `-json`. */
export interface HostCoverage {
  readonly read_hosts: readonly string[];
  readonly unread_hosts: readonly string[];
}

const countSelected = (coverage: HostCoverage): number =>
  coverage.read_hosts.length + coverage.unread_hosts.length;

export function formatRowHosts(hosts: readonly string[], coverage: HostCoverage): string {
  const total = countSelected(coverage);
  return total > 3 && hosts.length === total ? `all ${total} hosts` : hosts.join(",");
}

/** Returns `3 hosts`, or `2 of 3 hosts` if a host was not read. */
export function formatCoverage(coverage: HostCoverage): string {
  const total = formatCount(countSelected(coverage), "host");
  return coverage.unread_hosts.length > 0 ? `${coverage.read_hosts.length} of ${total}` : total;
}

/** Joins the parts of a report, which ends with its gaps, the unread hosts, and a result that points to both. */
export function joinReport(
  parts: readonly string[],
  gaps: readonly string[],
  result: string,
  coverage: HostCoverage,
): string {
  const unread = coverage.unread_hosts;
  const all = unread.length > 0 ? [...gaps, `Not read: ${formatRowHosts(unread, coverage)}`] : gaps;
  return [
    ...parts,
    all.map((line) => `${labelInvisibleCharacters(sanitizeLine(line))}\n`).join(""),
    `${result}${all.length > 0 ? " The result is incomplete." : ""}\n`,
  ]
    .filter(Boolean)
    .join("\n");
}
