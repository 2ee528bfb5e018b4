/** @module Selects the `verify` blocks that apply to one run of a handler. */
import { forgetConditions, testConditions } from "../../host/shell/verify-conditions.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import { type Operation, quickScript, slowScript } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { performOperations } from "../operations/perform-operations.ts";

export interface Verification {
  /** The operations of the blocks. They end with {@link forget}. */
  readonly operations: readonly Operation[];
  /** Makes the next run test the scripts of `only_if_before` again. */
  readonly forget: readonly Operation[];
}

export const noVerification: Verification = { operations: [], forget: [] };

/**
 * Runs the scripts of `only_if_before`, and returns the blocks that apply.
 *
 * @param willAct whether the action runs. Otherwise there is no earlier state to compare with.
 * @throws InstanceFailure if a script is invalid or calls a missing program
 */
export async function selectVerification(
  { session, progress }: HostChange,
  kind: ActionKind,
  settings: PlainObject,
  willAct: boolean,
): Promise<Verification> {
  const conditions = willAct ? (kind.listVerifyConditions?.(settings) ?? []) : [];
  const tests = conditions.length > 0 ? [slowScript("run only_if_before", testConditions(conditions))] : [];
  const [response] = await performOperations(getHousekeepingWriter(session), tests, { ...progress });
  const indexes = new Set(response?.stdout.toString("utf8").split("\n"));
  const met = conditions.filter((_, index) => indexes.has(String(index)));
  const forget = met.length > 0 ? [quickScript("complete the verification", forgetConditions(met))] : [];
  return { operations: [...(kind.listChecks?.(settings, "verify", new Set(met)) ?? []), ...forget], forget };
}
