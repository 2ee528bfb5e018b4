/**
 * @module Determines which changed settings and dependencies caused an update, so that a resource type can decide which
 * commands to run on the host (rule X5).
 */

import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import { compareObjects } from "../../revision/edits-and-drift.ts";
import { toSettingChanges } from "../../revision/setting-change.ts";
import { getFields } from "../../values/nested-values.ts";
import { lastApplied } from "../stored/private-data.ts";
import { writeOnlyEdits } from "../stored/write-only-settings.ts";
import type { DecodedStep } from "./decoded-step.ts";

/**
 * Returns the changes that caused an update. Only the embedded engine sends their final values. Otherwise, they are
 * computed the same way as during planning.
 */
export async function determineUpdateChanges(step: DecodedStep): Promise<ChangeContext> {
  const { context, kind, request, data, ignored } = step;
  const { schema } = kind;
  const { decision, sensitivePaths, config, prior, planned } = request;
  const unfinished = data.unsettled === true ? ({ isUnfinished: true } as const) : {};
  if (context.engine === "embedded" && decision !== undefined) {
    const { edits, dependencies = [] } = decision;
    return { changes: toSettingChanges(edits, schema, sensitivePaths), dependencies, ...unfinished };
  }
  const { edits } = compareObjects(schema, {
    config: getFields(config)!,
    prior: getFields(prior)!,
    applied: getFields(lastApplied(prior, data))!,
    planned: getFields(planned)!,
    externallyManaged: ignored,
    writeOnlyEdits: await writeOnlyEdits(context.hashes, kind, { config, prior }, data),
  });
  return { changes: toSettingChanges(edits, schema), dependencies: [], ...unfinished };
}
