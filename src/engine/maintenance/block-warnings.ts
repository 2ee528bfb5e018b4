/** @module Creates one warning for each `maintenance` block that affects a list of hosts. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";

/**
 * Returns one warning for each `maintenance` block that has hosts in maintenance.
 *
 * @param advice a sentence with the next step
 */
export const describeHostsInMaintenance = (
  hosts: readonly HostInMaintenance[],
  advice: string,
): readonly Diagnostic[] =>
  warnPerBlock(
    hosts,
    "host-in-maintenance",
    "Maintenance is unfinished",
    (block, names) =>
      `The "after" actions of ${block} have not succeeded on ${names}, so any host that was drained may still be out of service. ${advice}`,
  );

const formatBlock = ({ circuit, block, isProcedure }: HostInMaintenance): string =>
  `maintenance "${block}" in ${isProcedure ? "procedure" : "circuit"} "${circuit}"`;

/** Groups hosts by block. `describe` receives the formatted block and host names, and returns the detail. */
export const warnPerBlock = (
  hosts: readonly HostInMaintenance[],
  code: string,
  summary: string,
  describe: (block: string, hosts: string) => string,
): readonly Diagnostic[] =>
  [...Map.groupBy(hosts, formatBlock)].map(([block, own]) =>
    warningDiagnostic(code, summary, describe(block, formatNameList(own.map(({ host }) => host)))),
  );
