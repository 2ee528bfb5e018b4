/**
 * @module Records in the plan what the host had in place of a new object. An external engine plans again during the
 * apply, so the request itself cannot show that an object has appeared since (rule P5).
 */

import { getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { isEnabledObject } from "../forecast/instance-transition.ts";
import type { PlanCheckResult } from "../plan/plan-check-result.ts";
import type { PlanRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { decodePlanned, updatePlanned } from "../stored/planned-private-data.ts";

/** Returns the planned private data with the finding of a plan check. It replaces any finding of an earlier plan. */
export async function withPlanFinding(
  context: ProviderContext,
  { schema }: Kind,
  { prior, config }: PlanRequest,
  { existedBefore, found, removing, facts }: PlanCheckResult,
  bytes: Uint8Array,
): Promise<Uint8Array> {
  if (context.listApprovedChanges === undefined || isEnabledObject(prior)) return bytes;
  const session = findSession(context, getSshBlock(config));
  // With unknown settings, the plan cannot determine which of the things that it has read will be changed.
  const isConclusive = existedBefore !== undefined && (facts === undefined || isWhollyKnown(config));
  if (!isConclusive || session === undefined)
    return decodePlanned(bytes).finding ? updatePlanned(schema, bytes, { finding: undefined }) : bytes;
  const machine = (await context.machines.findId(session))?.id;
  const needsConfig = !isWhollyKnown(config) || !valuesEqual(withoutWriteOnly(schema, config), config);
  const finding = {
    ...(found !== undefined && { found }),
    ...(removing !== undefined && { removing }),
    ...(machine !== undefined && { machine }),
    ...(needsConfig && { needsConfig }),
  };
  return updatePlanned(schema, bytes, { finding });
}
