/** @module Describes what a handler or a reboot does, which the action on its instance does not convey. */

import { toDisplayed } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun, runsInDeletion } from "../../revision/handlers/decide-handler-run.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { toPlain } from "../../values/plain-data.ts";
import { isUnknown } from "../../values/value.ts";
import { isReboot, leavesHostUnchanged } from "../guards/kind-safeguards.ts";
import type { PlannedObjectChange } from "../objects/object-removal.ts";

/** The effect of a handler or a reboot on its host. */
interface RunEffect {
  /** A phrase that the name of the host completes, such as `reboots` or `restarts service nginx on`. */
  readonly phrase: string;
  /** A clause such as `only if the host requires it`, or an empty string. */
  readonly condition: string;
}

/**
 * Returns the effect of a change that runs a handler or reboots a host, and undefined for any other change. It never
 * quotes a command, because the plugin protocol does not indicate whether the command contains a secret.
 */
export function describeRun(change: PlannedObjectChange): RunEffect | undefined {
  const { type, before, after } = change;
  const kind = kinds.get(type);
  if (kind === undefined || leavesHostUnchanged(type)) return undefined;
  const run = kind.role === "action" ? decideHandlerRun(change) : undefined;
  const runs = run === undefined ? reboots(change) : run.outcome !== "skipped";
  if (!runs) return undefined;
  const fields = getFields(run && runsInDeletion(run) ? before : after)!;
  const entries = [...fields].map(([name, value]) => [
    name,
    isUnknown(value) ? "(known after apply)" : toPlain(value),
  ]);
  const request = { settings: toDisplayed(kind, Object.fromEntries(entries)) };
  const doubt = typeof request.settings.when === "string" ? "only if its when argument is true" : "";
  const condition = kind.display?.condition?.(request) || doubt;
  if (kind.role !== "action") return { phrase: "reboots", condition };
  const service = kind.restarts?.(request);
  if (service === undefined) return { phrase: `executes a ${kind.name} handler on`, condition };
  const verb = service.isRestart ? "restarts" : "reloads";
  return { phrase: `${verb} ${service.serviceKey} on`, condition };
}

/** A change that keeps the revision only updates the state (rule C3). */
const reboots = ({ type, decision, after }: PlannedObjectChange): boolean =>
  isReboot(type) &&
  decision.action !== "delete" &&
  !isSkipped(after) &&
  isUnknown(getFields(after)!.get("revision")!);
