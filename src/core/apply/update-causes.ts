/**
 * @module Determines which changed settings and dependencies caused an update, so that a resource type can decide which
 * commands to run on the host (rule X5).
 */
import type { Kind } from "../../resources/framework/kind.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import { findExternallyManagedSettings } from "../../revision/drift-policy.ts";
import { compareObjects } from "../../revision/edits-and-drift.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { toSettingChanges } from "../../revision/setting-change.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePrivate, lastApplied } from "../stored/private-data.ts";
import { writeOnlyEdits } from "../stored/write-only-settings.ts";

/**
 * Returns the changes that caused an update. Only the embedded engine sends their final values. Otherwise, they are
 * computed the same way as during planning.
 */
export async function determineUpdateChanges(
  { engine, hashes }: ProviderContext,
  kind: Pick<Kind, "schema">,
  { decision, sensitivePaths, config, prior, planned, plannedPrivate }: ApplyRequest,
): Promise<ChangeContext> {
  const { schema } = kind;
  const data = decodePrivate(schema, plannedPrivate);
  const unfinished = data.unsettled === true && ({ isUnfinished: true } as const);
  if (engine === "embedded" && decision !== undefined) {
    const { edits, dependencies = [] } = decision;
    return { changes: toSettingChanges(edits, schema, sensitivePaths), dependencies, ...unfinished };
  }
  const [now, before] = [getFields(planned)!, getFields(prior)!];
  const { edits } = compareObjects(schema, {
    config: getFields(config)!,
    prior: before,
    applied: getFields(lastApplied(prior, data))!,
    planned: now,
    externallyManaged: findExternallyManagedSettings(schema, now, before),
    writeOnlyEdits: await writeOnlyEdits(hashes, kind, { config, prior }, data),
  });
  return { changes: toSettingChanges(edits, schema), dependencies: [], ...unfinished };
}
