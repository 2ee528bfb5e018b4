/** @module States in the plan which content a removal keeps on the host or loses (G3 and G4). */

import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { wholeTextAttributes } from "../../resources/framework/text/file-content.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { getStoredOwnership } from "../ownership/get-ownership.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withIntactFlags } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getRunContext } from "./plan-check-result.ts";

/**
 * Returns the plan lines for the content that a removal keeps or loses. If a kind neither describes its removal nor shows
 * a diff, the drift that the refresh has found in the text of its file is reported as lost.
 *
 * @throws HostError if the host cannot be queried
 */
export async function describeRemoval(
  context: ProviderContext,
  kind: StepKind,
  session: ReadOnlySession,
  { prior, priorPrivate }: Pick<PlanRequest, "prior" | "priorPrivate">,
  data: PrivateData,
): Promise<readonly string[]> {
  if (kind.removal?.describe === undefined)
    return losesModifiedText(kind, data) ? ["deletes a file that was modified on the host (data loss)"] : [];
  const { facts } = concealLaterEdits(context, kind, prior, prior, priorPrivate);
  const found = await facts.read(session, kind, plainObject(prior), "plan_removal");
  if (found.state !== "present") return [];
  const applied = plainObject(lastApplied(prior, data));
  const checked = await withIntactFlags(context.hashes, kind, applied, found.facts, data);
  return kind.removal.describe({
    prior: withDefaults(kind, withExplicitSettingsOnly(kind, checked, data)),
    facts: found.facts,
    ownership: getStoredOwnership(data),
  });
}

/**
 * Returns the sentences of `removal.leavesAccess` for an object that stays on its host.
 *
 * @throws HostError if the host cannot be queried
 */
export async function describeKeptAccess(
  context: ProviderContext,
  kind: StepKind,
  session: ReadOnlySession,
  stored: PlainObject,
  data: PrivateData,
): Promise<readonly string[]> {
  const found = await context.facts.read(session, kind, stored, "plan_removal");
  if (found.state !== "present") return [];
  const { login, plannedClaims } = getRunContext(context, session);
  return kind.removal!.leavesAccess!({
    prior: withDefaults(kind, withExplicitSettingsOnly(kind, stored, data)),
    facts: found.facts,
    ownership: getStoredOwnership(data),
    loginUser: login?.user,
    plannedClaims,
  });
}

/** Checks whether the refresh has found drift in the text of a file that the kind deletes without showing a diff. */
const losesModifiedText = (kind: StepKind, { applied }: PrivateData): boolean =>
  kind.plan?.editedFiles === undefined && wholeTextAttributes.some((name) => applied.has(name));
