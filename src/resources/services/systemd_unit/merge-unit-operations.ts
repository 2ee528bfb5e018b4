/**
 * @module Merges the operations of several `service`, `systemd_unit` or `timer` steps into one transaction. It verifies all
 * files at once, reloads systemd for all of them together, and watches the started services during the same second.
 */

import {
  lines,
  type Operation,
  raw,
  type Script,
  type ScriptOperation,
  script,
  slowScript,
} from "../../framework/index.ts";
import { reloadUnitsIfChanged } from "../service/daemon-reload-check.ts";
import startUnitsLibrary from "../service/start-units.sh";
import { listActions, selectActions, type UnitAction, type UnitVerb } from "../service/unit-actions.ts";
import { managedUnits, runInScope, type Scope } from "../service/user-scope.ts";
import { reloadUnits, retireUnits, retireUnitsFunction } from "./operations.ts";
import { pauseTimers, resumeTimers } from "./timer-schedule.ts";
import { verifyTogether } from "./verify-units.ts";

interface UnitStep {
  readonly desired: Scope;
  readonly operations: readonly Operation[];
}

/** Implements `BatchHooks.merge` for steps or removals that have the same manager. */
export function mergeUnitOperations({
  steps,
}: {
  readonly steps: readonly UnitStep[];
}): readonly Operation[] {
  const user = steps[0]!.desired.user_scope;
  const inScope = (operations: readonly Operation[]) =>
    runInScope(typeof user === "string" ? user : undefined, operations);
  const all = steps.flatMap(({ operations }) => operations);
  const [reload] = inScope([reloadUnits]) as readonly ScriptOperation[];
  const fileChanges = all.filter((one) => listActions(one).length === 0);
  return [
    ...selectScripts(all, "check"),
    ...inScope(verifyTogether(selectScripts(all, "verify"))),
    ...selectScripts(all, "prepare"),
    ...inScope([...forUnits(all, "pause", pauseTimers), ...forUnits(all, "retire", retireUnits)]),
    ...fileChanges.map((one) => reloadAfterFailure(one, reload!)),
    ...inScope(changeUnits(steps)),
    ...selectScripts(all, "report"),
  ];
}

/** Returns the scripts that have an action with the given verb, without repetitions. */
function selectScripts(
  operations: readonly Operation[],
  verb: UnitAction["verb"],
): readonly ScriptOperation[] {
  const scripts = operations.filter((one) => one.do === "script");
  const selected = scripts.filter((one) => selectActions([one], verb).length > 0);
  return [...new Map(selected.map((one) => [one.script.text, one])).values()];
}

/** Returns one operation for all units that have an action with the given verb, if there are any. */
function forUnits(
  operations: readonly Operation[],
  verb: UnitVerb,
  build: (units: readonly string[]) => Operation,
): readonly Operation[] {
  const units = selectActions(operations, verb).map(({ unit }) => unit);
  return units.length === 0 ? [] : [build(units)];
}

/** Reloads systemd if a deletion fails, because the earlier removals will find their files missing and do nothing more. */
function reloadAfterFailure(operation: Operation, reload: ScriptOperation): Operation {
  if (operation.do !== "script") return operation;
  const guarded = script`(
${operation.script}
)
c3x_status=$?
[ "$c3x_status" = 0 ] || { ${reload.script}; }
exit "$c3x_status"`;
  return { ...operation, script: guarded };
}

const run = (purpose: string, body: Script): Operation => slowScript(purpose, body, { isContained: true });

const stopInOrder = (units: readonly string[]): Operation =>
  run("stop the units", script`for unit in ${units}; do systemctl stop -- "$unit" || exit; done`);

const activateTimers = (timers: readonly string[]): Operation =>
  run("start the timers", script`systemctl start -- ${timers}`);

const findNewUnit = ({ operations }: UnitStep): string | undefined =>
  selectActions(operations, "verify").find(({ isNew }) => isNew)?.unit;

/** Returns the operations that follow the changes of the files. */
function changeUnits(steps: readonly UnitStep[]): readonly Operation[] {
  const all = steps.flatMap(({ operations }) => operations);
  // An existing unit is enabled only after the watch, because disabling it again could delete the links of others.
  const linksLate = (step: UnitStep) =>
    findNewUnit(step) === undefined && selectActions(step.operations, "start").length > 0;
  const { early = [], late = [] } = Object.groupBy(steps, (step) => (linksLate(step) ? "late" : "early"));
  const stops = forUnits(all, "stop", stopInOrder);
  const starts = [...forUnits(all, "activate", activateTimers), ...startInOrder(steps), ...changeLinks(late)];
  if (selectActions(all, "reload").length === 0) {
    const [first] = all.flatMap(listActions).filter((action) => "unit" in action);
    const check = first ? [run(reloadUnits.purpose, reloadUnitsIfChanged(first.unit, true))] : [];
    return [...check, ...stops, ...changeLinks(early), ...starts];
  }
  // Resuming the timers includes a reload.
  const [reload = reloadUnits] = forUnits(all, "resume", resumeTimers);
  return [...changeLinks(early, ["--no-reload"]), reload, ...stops, ...starts];
}

/** Returns the operations that disable and enable units. If that fails, the new units are deleted again. */
function changeLinks(steps: readonly UnitStep[], options: readonly string[] = []): readonly Operation[] {
  const all = steps.flatMap(({ operations }) => operations);
  const newUnits = steps.flatMap((step) => findNewUnit(step) ?? []);
  return (["disable", "enable"] as const).flatMap((verb) =>
    forUnits(all, verb, (units) =>
      run(
        `${verb} the units`,
        script`systemctl ${verb} ${options} -- ${units} && exit
set -- ${newUnits}
${discardAndFail}`,
      ),
    ),
  );
}

/**
 * Returns the operation that starts and watches units, if there are any. After a failure, it undoes the later steps, so that
 * they count as not started. The step of the failed unit is then applied alone, and reports the error.
 */
function startInOrder(steps: readonly UnitStep[]): readonly Operation[] {
  const units: string[] = [];
  const resets: string[] = [];
  const selectDiscarded: Script[] = [];
  for (const step of steps) {
    const newUnit = findNewUnit(step);
    if (newUnit !== undefined)
      selectDiscarded.push(script`[ "$c3x_healthy" -ge ${units.length} ] || set -- "$@" ${newUnit}`);
    for (const { unit, mayHaveFailed } of selectActions(step.operations, "start")) {
      units.push(unit);
      if (mayHaveFailed) resets.push(unit);
    }
  }
  if (units.length === 0) return [];
  const start = script`${raw(startUnitsLibrary)}
c3x_start_units ${resets.join(" ")} ${units} && exit
set --
${lines([...selectDiscarded, discardAndFail])}`;
  return [run("start the units", start)];
}

/** Deletes the new units in the positional parameters, and fails. */
const discardAndFail = script`[ $# != 0 ] || exit 1
${retireUnitsFunction}
c3x_retire_units "$@" && for unit; do rm -f -- ${managedUnits}/"$unit"; done
systemctl daemon-reload
exit 1`;
