/**
 * @module Warns if OpenTofu or Terraform removes an object only after the handler that it notifies. They do that for every
 * step that a resource with `create_before_destroy` depends on, even if the step is deleted instead of replaced.
 */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { listTriggers } from "../../../revision/handlers/triggers.ts";
import { getScheduledAction } from "../../../revision/plan-decision.ts";
import { withoutModuleKeys } from "../../../values/address.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { classifyEffect } from "../../json/index.ts";
import { getRevision } from "../../plan/idle-revisions.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";

/** Returns one warning for all removals of a plan that their handlers would miss. */
export function warnAboutLateRemovals(
  { changes }: Plan,
  { resources }: Pick<LoadedConfiguration, "resources">,
): readonly Diagnostic[] {
  const getResource = (change: PlannedChange) => withoutModuleKeys(getResourceAddress(change));
  const creatingFirst = new Map(
    changes
      .filter((change) => resources.get(getResourceAddress(change))?.createBeforeDestroy)
      .map((change) => [getResource(change), change]),
  );
  if (creatingFirst.size === 0) return [];
  const running = changes.filter((change) => change.role === "handler" && classifyEffect(change) === "runs");
  const triggers = new Set<unknown>(running.flatMap(({ before }) => listTriggers(before)));
  const handlers = new Map(running.map((handler) => [getResource(handler), handler.circuit]));
  // The engine's plan only has the old dependencies of deleted resources, so the order is derived from those.
  const isPostponed = ({ circuit, prior }: PlannedChange): boolean =>
    [...creatingFirst].some(
      ([resource, later]) =>
        !prior?.dependencies.includes(resource) &&
        (later.circuit === circuit || later.prior?.dependencies.some((one) => handlers.get(one) === circuit)),
    );
  const isLate = (change: PlannedChange): boolean =>
    getScheduledAction(change.decision) === "delete" &&
    isPostponed(change) &&
    triggers.has(getRevision(change.before)?.data) &&
    classifyEffect(change) === "removed";
  const steps = [...new Set(changes.filter(isLate).flatMap(({ member }) => member ?? []))];
  if (steps.length === 0) return [];
  return [
    warningDiagnostic(
      "handler-not-run",
      "Handler will run before a removal",
      `Because of create_before_destroy, this engine removes ${formatNameList(steps)} only after the handlers have run, so a service may keep the removed configuration. Instead of applying this plan, apply without -engine. Otherwise, run the handlers again with -replace after the apply.`,
    ),
  ];
}
