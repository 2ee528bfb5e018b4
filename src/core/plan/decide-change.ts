/** @module Collects the inputs from which `src/revision` decides on the action of one instance. */

import {
  compareHostIds,
  getSshBlock,
  hasEndpointChanged,
  hasUnknownIdentity,
} from "../../host/login/index.ts";
import { listFlaggedSettings, withDefaults } from "../../resources/framework/hook-requests.ts";
import { formatId, getIdHooks } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalTree } from "../../resources/framework/local-tree.ts";
import {
  decideDelete,
  type PlannableResourceType,
  type PlannedValuesAndAction,
} from "../../revision/decide-instance-action.ts";
import { decideWithHold, type HeldPlanInput } from "../../revision/hold.ts";
import type { PropertyChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { getFields, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { writeOnlySettings } from "../../values/schema/attribute-flags.ts";
import { isNull, mapValue, stringValue, type Value } from "../../values/value.ts";
import { decideOnce } from "../caching/cached-decision.ts";
import { getPlanSchema } from "../later-edits/plan-edits.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { noLocalFiles } from "../read/local-files.ts";
import { readLocalTree } from "../read/scan-local-directory.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { findUnchangedSecrets, planIntactFlags, writeOnlyEdits } from "../stored/write-only-settings.ts";

/** Decides on the action of an instance, after reading its source directory and comparing its write-only settings. */
export async function decideChange(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  data: PrivateData,
  local: LocalFiles,
): Promise<PlannedValuesAndAction> {
  const { config, prior } = request;
  if (isNull(config)) return decideDelete(prior, { kind: "removed" });
  const tree = await readLocalTree(kind, config, context.localTrees);
  const edits = isNull(prior) ? [] : await writeOnlyEdits(context.hashes, kind, request, data);
  const input = toPlanInput({ ...request, config: withPlaceholders(request) }, data, edits);
  const outcome = decideWith(context, kind, input, data, local, tree);
  if (edits.length === 0) return outcome;
  const objects = { prior, applied: input.lastApplied, planned: outcome.planned };
  const sameSecrets = await findUnchangedSecrets(context.hashes, kind, config, objects, data);
  return sameSecrets.size === 0
    ? outcome
    : decideWith(context, kind, { ...input, sameSecrets }, data, local, tree);
}

/** Makes the unchanged write-only settings known. A decision depends only on whether such a setting is set. */
const withPlaceholders = ({ config, unchangedSecrets = [] }: PlanRequest): Value =>
  unchangedSecrets.reduce(
    (result, name) =>
      setPath(result, at(name), ({ type }) =>
        type.kind === "map" ? mapValue(type.element, new Map()) : stringValue("(unchanged)"),
      ),
    config,
  );

/**
 * Returns the result of {@link decideChange} for a configured instance, or undefined if the instance has local files or
 * write-only values.
 */
export function decideAtOnce(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  data: PrivateData,
): PlannedValuesAndAction | undefined {
  const fields = getFields(request.config)!;
  const isSet = (name: string): boolean => !isNull(fields.get(name)!);
  if (localFlags.some((flag) => listFlaggedSettings(kind, flag).some(isSet))) return undefined;
  if (data.secrets.size > 0 || writeOnlySettings(kind.schema).some(({ name }) => isSet(name)))
    return undefined;
  return decideWith(context, kind, toPlanInput(request, data, []), data, noLocalFiles, undefined);
}

const localFlags = ["localDirectory", "localFile", "localInputs"] as const;

function decideWith(
  context: ProviderContext,
  kind: Kind,
  input: HeldPlanInput,
  data: PrivateData,
  local: LocalFiles,
  tree: LocalTree | undefined,
): PlannedValuesAndAction {
  const schema = getPlanSchema(kind, input.prior, input.config, data);
  const compute = () => decideWithHold({ ...toPlannable(kind, local, tree), schema }, input);
  return schema === kind.schema
    ? decideOnce(context.cache(kind).decisions, kind, { input, local, tree }, compute)
    : compute();
}

const toPlanInput = (
  {
    config,
    prior,
    unsettled = false,
    dependencies = [],
    sensitivePaths = [],
    isMissing = false,
  }: PlanRequest,
  data: PrivateData,
  edits: readonly PropertyChange[],
): HeldPlanInput => ({
  config,
  prior,
  lastApplied: isNull(prior) ? prior : lastApplied(prior, data),
  unsettled: unsettled || data.unsettled === true,
  hiddenDrift: data.hiddenDrift,
  imported: data.imported === true,
  elsewhere: !isNull(prior) && (isMissing || mayBeElsewhere(prior, config, data)),
  hasNewHostId: data.removalCause === "host_replaced",
  dependencies,
  sensitive: sensitivePaths,
  writeOnlyEdits: edits,
  ...(data.exact && { exact: data.exact }),
});

/** Checks whether the apply may find another machine than the refresh, so that computed attributes are unknown. */
const mayBeElsewhere = (prior: Value, config: Value, { readAt }: PrivateData): boolean =>
  compareHostIds(getSshBlock(prior), getSshBlock(config)) !== "same" &&
  (hasEndpointChanged(getSshBlock(prior), getSshBlock(config), readAt) ||
    hasUnknownIdentity(getSshBlock(config)));

/** Binds a kind's `plan.modify` and `plan.decide` to the local files of one instance. */
export function toPlannable(
  kind: Kind,
  local: LocalFiles,
  tree: LocalTree | undefined,
): PlannableResourceType {
  const { type, role, schema } = kind;
  const decideAction = kind.plan?.decide;
  return {
    type,
    role,
    schema,
    plan: (diff) => planWithId(kind, diff, local, tree),
    ...(decideAction && {
      changed: ({ old, new: planned, ...reasons }) =>
        decideAction({
          ...reasons,
          lastApplied: withDefaults(kind, old),
          planned: withDefaults(kind, planned),
        }),
    }),
  };
}

/**
 * Plans the `id` attribute, then runs the resource type's own planning logic. The `id` is known as soon as the settings
 * that it is built from are known. If changes to one of those settings are ignored, the prior `id` is kept.
 */
function planWithId(kind: Kind, diff: ResourceDiff, local: LocalFiles, tree: LocalTree | undefined): void {
  const { from } = getIdHooks(kind);
  const known = from.some((name) => diff.isIgnored(name)) ? diff.prior("id") : null;
  if (known !== null) diff.setNew("id", known);
  else if (!from.every((name) => diff.isKnown(name))) diff.setNewComputed("id");
  else diff.setNew("id", formatId(kind, Object.fromEntries(from.map((name) => [name, diff.get(name)]))));
  planIntactFlags(kind.schema, diff);
  kind.plan?.modify?.({ diff, localFiles: local, localTree: tree });
}
