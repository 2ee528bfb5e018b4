/** @module Applies adjacent drop-in files as one change, with one restart of sshd and one test of a new login. */

import { type BatchHooks, getFacts } from "../../framework/index.ts";
import { lacksInclude } from "./config.ts";
import type { SshdFacts } from "./facts.ts";
import type { SshdSettings } from "./schema.ts";
import { getOptionKey } from "./trace.ts";
import { buildUnconfirmedChange, type DropInOperation } from "./unconfirmed-change.ts";

export const dropInBatch: BatchHooks<SshdSettings, SshdFacts> = {
  group: () => "sshd settings",
  predict({ step: { found }, earlierOfKind }) {
    if (found.state !== "present") return undefined;
    if (earlierOfKind.length === 0) return found;
    // The new Include line activates files that the traces do not cover.
    if (lacksInclude(found.facts.files)) return undefined;
    const own = listOptionKeys(found.facts);
    const isIndependent = earlierOfKind.every((other) => {
      const facts = getFacts(other.found)!;
      return facts.dropInPath !== found.facts.dropInPath && listOptionKeys(facts).isDisjointFrom(own);
    });
    return isIndependent ? found : undefined;
  },
  merge({ steps }) {
    const changes = steps.flatMap(({ operations }) => [...(operations[0] as DropInOperation).dropIns]);
    return [buildUnconfirmedChange(getFacts(steps[0]!.found)!.files, new Map(changes))];
  },
  mergesRemovals: true,
};

/**
 * Returns the options that a drop-in sets for all connections, before or after its change. Only those can override the
 * options of another step, or be overridden. `ListenAddress` counts as `Port`, because they select the ports together.
 */
function listOptionKeys({ trace, simulation, dropInPath }: SshdFacts): ReadonlySet<string> {
  const keys = [trace, simulation ?? trace]
    .flatMap(({ global, matched }) => [...global, ...matched])
    .filter(({ file }) => file === dropInPath)
    .map(getOptionKey);
  return new Set(keys.map((key) => (key === "listenaddress" ? "port" : key)));
}
