/** @module Groups the routes of all hosts, and formats the output of `conn3x access`. */
import { labelInvisibleCharacters } from "../../diagnostics/terminal-text.ts";
import type { AccessRoute, HostAccess } from "../../survey/index.ts";
import { compareText } from "../../values/set-order.ts";
import { renderTable } from "../history/record-text.ts";
import { formatCount } from "./format-count.ts";
import { formatCoverage, formatRowHosts, type HostCoverage, HostRows, joinReport } from "./host-rows.ts";

const typeOrder: readonly AccessRoute["type"][] = ["uid", "group", "sudo", "key", "password", "superuser"];

/** The results of all hosts. Hosts with an equal route or source share its row. */
export class AccessReport {
  readonly #routes = new HostRows<Omit<AccessRoute, "step"> & { readonly step: string | null }>();
  readonly #unlisted = new HostRows<{ readonly source: string }>();

  add(host: string, { routes, unlisted }: HostAccess): void {
    for (const route of routes) this.#routes.add(host, { ...route, step: route.step ?? null });
    for (const source of unlisted) this.#unlisted.add(host, { source });
  }

  /** The properties of the result are those of `-json`. */
  summarize(coverage: HostCoverage) {
    return {
      routes: this.#routes
        .list()
        .sort(
          (a, b) =>
            Number(a.type === "superuser") - Number(b.type === "superuser") ||
            compareText(a.account, b.account) ||
            typeOrder.indexOf(a.type) - typeOrder.indexOf(b.type),
        ),
      unlisted: this.#unlisted.list(),
      ...coverage,
    };
  }
}

type AccessSummary = ReturnType<AccessReport["summarize"]>;

/** Formats the routes as a table, followed by the gaps and a summary. A host's free text is in the last column. */
export function accessText(summary: AccessSummary, isSearch: boolean): string {
  const { routes, unlisted } = summary;
  const formatHosts = (hosts: readonly string[]) => formatRowHosts(hosts, summary);
  const rows = routes.map(({ account, type, hosts, step, detail, comment, options, file, expires }) => {
    const remarks = [file && `in ${file}`, expires && `account expires ${expires}`, options].filter(Boolean);
    const text = [detail, remarks.length > 0 && `[${remarks.join("; ")}]`, comment].filter(Boolean).join(" ");
    return [account, type, formatHosts(hosts), step ?? "unmanaged", text].map(labelInvisibleCharacters);
  });
  const hosts = formatCoverage(summary);
  const gaps = unlisted.map(({ source, hosts }) => `Not listed on ${formatHosts(hosts)}: ${source}`);
  const found = formatCount(new Set(routes.flatMap((route) => route.hosts)).size, "host");
  const result = !isSearch
    ? `Listed the routes to root on ${hosts}.`
    : `Searched ${hosts}. The key was ${routes.length > 0 ? `found on ${found}` : "not found"}.`;
  const table =
    rows.length > 0 ? renderTable([["ACCOUNT", "ROUTE", "HOSTS", "STEP", "DETAIL"], ...rows]) : "";
  return joinReport([table], gaps, result, summary);
}
