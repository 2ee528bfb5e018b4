/**
 * @module Finds a deletion that reaches a machine through one address while the plan manages the same object through
 * another (rule C26). All other checks compare only the instances of one address.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { MachineKey } from "../../values/host-identifiers.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { identifyObject, identifyRun } from "../objects/work-identity.ts";
import type { Change } from "./change.ts";

type MachineChange = Pick<Change, "type" | "decision" | "before" | "after"> & {
  readonly circuit?: string | undefined;
};

/** Returns the identifiers by which {@link createAliasSearch} compares the machine of a change. */
export const listMachineIds = ({ decision }: Pick<MachineChange, "decision">): readonly MachineKey[] =>
  [decision.machine, decision.installation].filter((id) => id !== undefined);

/** Returns a function to call for each change of a plan, in any order. It returns the pair that the change completes. */
export function createAliasSearch<T extends MachineChange>(): (
  change: T,
) => { readonly removed: T; readonly declared: T } | undefined {
  const seen = new Map<string, Map<string | undefined, T>>();
  return (change) => {
    const machines = listMachineIds(change);
    if (machines.length === 0) return undefined;
    const isRemoved = change.decision.action === "delete";
    const object = unmarkDeep(isRemoved ? change.before : change.after).value;
    const endpoint = getEndpoint(getSshBlock(object));
    const names = listComparedNames(change, object);
    for (const key of machines.flatMap((machine) => names.map((name) => `${machine} ${name}`))) {
      const own = `${isRemoved} ${key}`;
      const opposite = `${!isRemoved} ${key}`;
      seen.getOrInsertComputed(own, () => new Map()).set(endpoint, change);
      for (const [address, other] of seen.get(opposite) ?? [])
        if (address !== endpoint)
          return isRemoved ? { removed: change, declared: other } : { removed: other, declared: change };
    }
    return undefined;
  };
}

/** Names the object that a step deletes or declares, and the circuit that its host may be leaving or joining. */
function listComparedNames({ type, decision, circuit }: MachineChange, object: Change["after"]): string[] {
  const { action, keeps, reasons } = decision;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || isSkipped(object) || reasons[0]?.kind === "deposed") return [];
  // With `run_on`, unrelated hosts act on one machine.
  const isOwn = !isDelegated(object);
  const isCreateOrDelete = action === "create" || action === "delete";
  const run = isOwn && isCreateOrDelete ? identifyRun(type, object) : undefined;
  const isKept = action === "delete" && keeps !== undefined;
  const isRunWithoutObject = keeps === "no_object" && run !== undefined;
  if (isKept && !isRunWithoutObject) return [];
  const isMembership = isOwn && (action === "create" || reasons[0]?.kind === "host_removed");
  return [
    run ?? identifyObject({ name: type, schema: kind.schema }, object, ""),
    isMembership ? circuit : undefined,
  ].filter((name) => name !== undefined);
}

/**
 * Creates the error for the result of {@link createAliasSearch}.
 *
 * @param advice the next steps, which depend on whether the engine reveals the addresses of its instances
 */
export const hostAliasError = (removed: string, declared: string, advice: string): Diagnostic =>
  errorDiagnostic(
    "duplicate-machine",
    "Two hosts are the same machine",
    `${removed} is being removed, but ${declared} is on the same machine under another address. The apply would delete objects that are still declared, or repeat commands.${advice}`,
  );
