/** @module Determines which drifted settings a plan would revert, without reading the host again. */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import { decide, type InstancePlanInput } from "../../revision/decide-instance-action.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { stringValue } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { ProviderContext } from "../provider-context.ts";
import { inspectLocalFiles } from "../read/local-files.ts";
import { readLocalTree } from "../read/scan-local-directory.ts";
import { validateResource } from "../validate/validate.ts";
import { toPlannable } from "./decide-change.ts";

/** The scans of local directories that several instances share. */
export type LocalScans = Pick<ProviderContext, "localTrees" | "ansibleScans">;

/**
 * Returns the names of the drifted attributes that a plan would revert. Attributes whose drift only causes a warning
 * are included.
 * @param objects the resource's values with sensitivity marks removed. `prior` is the refreshed state.
 * @param substituted the settings whose value in `config` came from the host because of `ignore_changes`. They are
 *   included if the plan treats them as configuration changes.
 * @returns undefined if the instance cannot be planned
 */
export async function findRevertedSettings(
  type: string,
  objects: Pick<InstancePlanInput, "config" | "prior" | "lastApplied">,
  substituted: readonly string[],
  scans: LocalScans,
): Promise<ReadonlySet<string> | undefined> {
  const kind = kinds.get(type);
  if (kind === undefined) return undefined;
  const warns = parseDriftPolicy(getFields(objects.config)!).mode === "warn";
  const config = warns
    ? setPath(objects.config, at("drift", "mode"), () => stringValue("enabled"))
    : objects.config;
  if (hasErrors(validateResource(kind, config))) return undefined;
  const local = await inspectLocalFiles(kind, config, scans.ansibleScans);
  const tree = await readLocalTree(kind, config, scans.localTrees);
  const { planned, decision, diagnostics } = decide(toPlannable(kind, local, tree), { ...objects, config });
  if (hasErrors(diagnostics)) return undefined;
  const found = getFields(objects.prior)!;
  const changed = [...getFields(planned)!].flatMap(([name, value]) =>
    valuesEqual(value, found.get(name)!) ? [] : [name],
  );
  const edited = changed.length === 0 ? [] : decision.edits.map(({ path }) => getRootName(path));
  return new Set([...changed, ...edited.filter((name) => substituted.includes(name))]);
}
