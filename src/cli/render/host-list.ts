/** @module Formats the output of `conn3x hosts`. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { SelectedHosts } from "../../engine/index.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { showValue } from "../../values/format-value.ts";
import type { Value } from "../../values/value.ts";
import { renderTable } from "../history/record-text.ts";
import { toRedactedJson } from "../json/value-json.ts";

/** The result of `-check`. A host is `skipped` if it is unreachable and has `on_unreachable = "skip"`. */
export type LoginResult = "ok" | "failed" | "skipped" | "untested";

/** A host in one circuit. `vars` is undefined without `-vars`, and `login` without `-check`. */
export interface ListedHost extends Omit<SelectedHosts["definitions"][number], "vars"> {
  readonly vars: Value | undefined;
  readonly login: LoginResult | undefined;
}

/** Merges the entries of a host that differ only in their circuit. */
function mergeCircuits(hosts: readonly ListedHost[]) {
  const getKey = ({ host, address, vars }: ListedHost) =>
    JSON.stringify([host, toRedactedJson(address), toRedactedJson(vars)]);
  return [...Map.groupBy(hosts, getKey).values()].map((entries) => ({
    ...entries[0]!,
    circuits: entries.map(({ circuit }) => circuit),
  }));
}

/** Formats a table with one row for each host. The variables of a host follow its row. */
export function hostListText(hosts: readonly ListedHost[]): string {
  const merged = mergeCircuits(hosts);
  const [heading, ...rows] = renderTable([
    ["HOST", "ADDRESS", "GROUPS", "CIRCUITS", hosts.some(({ login }) => login) ? "LOGIN" : ""],
    ...merged.map(({ host, address, groups, circuits, login = "" }) => [
      host,
      typeof address.data === "string" && address.marks === undefined ? address.data : showValue(address),
      groups.join(",") || "-",
      circuits.join(","),
      login,
    ]),
  ]).split(/(?<=\n)/);
  return heading + merged.map(({ vars }, index) => rows[index] + formatVariables(vars)).join("");
}

function formatVariables(vars: Value | undefined): string {
  if (vars === undefined || vars.data === null) return "";
  const lines =
    isEntries(vars.data) && vars.marks === undefined
      ? [...vars.data].map(([name, value]) => `${name} = ${showValue(value, 2)}`).sort()
      : [showValue(vars)];
  return sanitizeText(lines.map((line) => `  ${line}\n`).join(""));
}

export const hostListJson = (hosts: readonly ListedHost[], diagnostics: readonly Diagnostic[]): string =>
  JSON.stringify(
    {
      format_version: "1.0",
      hosts: mergeCircuits(hosts).map(({ host, address, groups, circuits, vars, login }) => ({
        host,
        address: toRedactedJson(address),
        groups,
        circuits,
        vars: vars && toRedactedJson(vars),
        login,
      })),
      diagnostics: diagnostics.map(diagnosticJson),
    },
    undefined,
    2,
  );
