import { getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { accessWarning } from "../guards/guard-diagnostics.ts";
import type { PlanCheckResult } from "../plan/plan-check-result.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { recordHandler } from "../restore/index.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { checkRepeatable, getRollbackSettings } from "./network-load.ts";

/** Describes the rollback of a handler that a planned network or firewall file notifies, or why it has none (rule C27). */
export function planNetworkHandler(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  planned: Value,
): Pick<PlanCheckResult, "diagnostics" | "besides"> | undefined {
  if (isNull(planned)) return undefined;
  const handler = recordHandler(context, kind, { ...request, planned });
  if (!handler?.loadsNetwork) return undefined;
  const rollback = getRollbackSettings(handler.session, plainObject(planned));
  if (rollback === undefined) return undefined;
  if (wasSkipped(getFields(planned))) {
    const text =
      "This handler is disabled, so no login tests the changed network or firewall files that notify it.";
    return {
      diagnostics: [accessWarning({ type: "unverified", text }, { affectsLogin: false })],
    };
  }
  const error = checkRepeatable(kind, request);
  if (error) return { diagnostics: [error] };
  const hasHostId = getFields(getSshBlock(planned)!)?.get("host_id")?.data;
  const advice = hasHostId ? "" : ". Without a host_id, the edit of hosts then runs its handlers again";
  const text = ["tests a new login, without which the host rolls the change back"];
  if (rollback.newAddress) text.push(`moves the host to new_address${advice}`);
  return { diagnostics: [], besides: { text, removes: [] } };
}
