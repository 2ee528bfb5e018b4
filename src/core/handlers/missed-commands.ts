/** @module Reports the `command` handlers that miss a removal, because they are deleted or disabled with it (rule C22). */

import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { expandEntries, getConfiguredKey } from "../../model/claim.ts";
import { getKeyPath } from "../../model/key.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { getScheduledAction } from "../../revision/plan-decision.ts";
import { isNull } from "../../values/value.ts";
import { findDeclaredRoute, toRemoval } from "../forecast/instance-transition.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { Change } from "../review/change.ts";
import type { Verdict } from "../review/verdict.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  causesWithoutRun,
  endsHandler,
  findNotifiedByRemovals,
  getHandlerObject,
  removesStep,
} from "./final-runs.ts";

/** A handler that is deleted or disabled, and a removed step that notifies it. */
type MissedRemoval = readonly [handler: Change, step: Change];

/** The directories from which Debian, Alpine, Arch, RHEL and SUSE build their bundles of trusted authorities. */
const trustSource =
  /^(?!.*\/bl[ao]cklist(?:\/|$))\/(?:usr\/(?:local\/)?share\/ca-certificates|etc\/ca-certificates\/trust-source|(?:etc|usr\/share)\/pki\/(?:trust|ca-trust[/-]source))(?:\/|$)/;

/** Returns the warnings for a whole plan, and adds its errors to the verdicts. */
export function reportMissedCommands(
  all: readonly Change[],
  verdicts: Map<Change, Verdict>,
): readonly Diagnostic[] {
  if (!all.some(endsHandler)) return [];
  const changes = all.filter(({ outside }) => !outside).map((one) => ({ ...one, ...verdicts.get(one), one }));
  const removals = Map.groupBy(changes.filter(removesStep), ({ before }) => getOwnerRevision(before));
  const running = new Set(
    changes.filter((one) => getEffect(one) && decideHandlerRun(one).outcome === "runs").map(getEffect),
  );
  return findNotifiedByRemovals(changes, all)
    .filter(skipsCommand)
    .flatMap((handler) => {
      const { decision, before, one } = handler;
      const missed = listTriggers(before).flatMap((revision) => removals.get(revision) ?? []);
      // Only a deletion is certain to precede the other handler.
      const isDeletion = (step: Change) => getScheduledAction(step.decision) === "delete";
      if (running.has(getEffect(handler)) && missed.every(isDeletion)) return [];
      const isManaged = !decision.reasons.some(({ kind }) => causesWithoutRun[kind]);
      const found = describeMissedCommand(handler, missed, isManaged);
      if (!hasErrors(found)) return found;
      verdicts.set(one, { ...verdicts.get(one), decision, errors: found });
      return [];
    });
}

/**
 * Returns a function to call for each change of a direct run. A handler is reported once both it and a removal are seen. The
 * provider cannot recognise a destroy or a removed host, so a host counts as managed once an instance on it stays.
 */
export function createMissedCommandCheck(): (change: Change) => readonly Diagnostic[] {
  const removed = new Map<unknown, Change>();
  const waiting = new Map<unknown, Change[]>();
  const managed = new Set<unknown>();
  const reported = new Set<string>();
  const deferred = new Map<unknown, Diagnostic[]>();
  const report = ([handler, step]: MissedRemoval): readonly Diagnostic[] => {
    const host = findDeclaredRoute(handler.type, handler.before);
    const found = describeMissedCommand(handler, [step], true);
    const name = `${found[0]!.code} ${getEffect(handler)}`;
    if (reported.has(name)) return [];
    reported.add(name);
    if (managed.has(host)) return found;
    deferred.getOrInsert(host, []).push(...found);
    return describeMissedCommand(handler, [step], false);
  };
  const pairUp = (change: Change): readonly MissedRemoval[] => {
    if (removesStep(change)) {
      removed.set(getOwnerRevision(change.before), change);
      return waiting.get(getOwnerRevision(change.before))?.map((handler) => [handler, change]) ?? [];
    }
    const triggers = skipsCommand(change) ? listTriggers(change.before) : [];
    for (const revision of triggers) waiting.getOrInsert(revision, []).push(change);
    return triggers.filter((one) => removed.has(one)).map((one) => [change, removed.get(one)!]);
  };
  return (change) => {
    const host = findDeclaredRoute(change.type, change.after);
    const due = managed.has(host) ? [] : (deferred.get(host) ?? []);
    managed.add(host);
    return [...due, ...pairUp(change).flatMap(report)];
  };
}

const skipsCommand = (change: Change): boolean =>
  endsHandler(change) &&
  !isNull(change.before) &&
  getEffect(change) !== undefined &&
  decideHandlerRun(change).outcome === "skipped";

/** Identifies the command of a handler, together with its circuit and host. */
function getEffect(change: Change): string | undefined {
  const kind = kinds.get(change.type);
  const object = getHandlerObject(change);
  const key =
    kind?.role === "action" ? kind.effectKey?.(toObjectRequest(kind, plainObject(object))) : undefined;
  return key && `${change.subject.circuit} ${findDeclaredRoute(change.type, object)} ${key}`;
}

/** It never quotes the command, which may contain a secret. */
function describeMissedCommand(
  { subject }: Change,
  missed: readonly Change[],
  isManaged: boolean,
): readonly Diagnostic[] {
  const path = missed
    .flatMap((step) => toRemoval(step).stored.flatMap((claim) => [claim, ...expandEntries(claim)]))
    .filter(({ role }) => role === "sets" || role === "delivers")
    .flatMap((claim) => [claim.key, getConfiguredKey(claim)].map((key) => getKeyPath(key) ?? ""))
    .find((one) => trustSource.test(one));
  const handler = subject.member === undefined ? "a command handler" : `handler "${subject.member}"`;
  const where = subject.host === undefined ? {} : { host: subject.host };
  const remedy =
    "To run the handler, keep it and its module enabled for one more apply, in which you remove only the step or set when = false on it.";
  if (path === undefined) {
    const detail = `This plan removes or disables ${handler} together with a step that notifies it, so the removal may not take effect. ${remedy} Alternatively, run the command on the host after this apply.`;
    return isManaged
      ? [warningDiagnostic("handler-not-run", "Handler will not run its command", detail, where)]
      : [];
  }
  const problem = `This plan deletes ${path} without running ${handler}, so the authority stays in the host's bundle.`;
  const manual = "run update-ca-certificates (update-ca-trust on RHEL and Arch) on the host after the apply";
  const advice = `${remedy} If you cannot edit the module, discard the handler with "state rm", and ${manual}.`;
  return [
    isManaged
      ? errorDiagnostic(
          "authority-stays-trusted",
          "Certificate authority would stay trusted",
          `${problem} ${advice}`,
          where,
        )
      : warningDiagnostic(
          "authority-stays-trusted",
          `Certificate authority stays trusted: ${path}`,
          `${problem} To end the trust, ${manual}.`,
          where,
        ),
  ];
}
