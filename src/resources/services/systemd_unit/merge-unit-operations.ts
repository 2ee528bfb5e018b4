/**
 * @module Merges the operations of several `service`, `systemd_unit` or `timer` steps into one transaction. It verifies all
 * files at once, reloads systemd for all of them together, and watches the started services during the same second.
 */

import {
  lines,
  type Operation,
  type Script,
  type ScriptOperation,
  script,
  slowScript,
} from "../../framework/index.ts";
import { reloadUnitsIfChanged } from "../service/daemon-reload-check.ts";
import { watchTogether } from "../service/start-watch.ts";
import { listActions, selectActions, type UnitAction, type UnitVerb } from "../service/unit-actions.ts";
import { runInScope, type Scope } from "../service/user-scope.ts";
import { reloadUnits, retireUnits } from "./operations.ts";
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
    ...inScope(changeUnits(all)),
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

/** Returns the operations that follow the changes of the files. */
function changeUnits(all: readonly Operation[]): readonly Operation[] {
  const stops = forUnits(all, "stop", stopInOrder);
  const starts = [...forUnits(all, "activate", activateTimers), ...startAndWatch(all)];
  if (selectActions(all, "reload").length === 0) {
    const [first] = all.flatMap(listActions).filter((action) => "unit" in action);
    const check = first ? [run(reloadUnits.purpose, reloadUnitsIfChanged(first.unit, true))] : [];
    return [...check, ...stops, ...changeLinks(all), ...starts];
  }
  // Resuming the timers includes a reload.
  const [reload = reloadUnits] = forUnits(all, "resume", resumeTimers);
  return [...changeLinks(all, ["--no-reload"]), reload, ...stops, ...starts];
}

/** Returns the operations that disable and enable units. */
const changeLinks = (all: readonly Operation[], options: readonly string[] = []): readonly Operation[] =>
  (["disable", "enable"] as const).flatMap((verb) =>
    forUnits(all, verb, (units) =>
      run(`${verb} the units`, script`systemctl ${verb} ${options} -- ${units}`),
    ),
  );

/**
 * Returns the operation that starts and watches units, if there are any. The instance of a unit that fails is then applied
 * alone, and reports the error.
 */
function startAndWatch(all: readonly Operation[]): readonly Operation[] {
  const starts = selectActions(all, "start");
  if (starts.length === 0) return [];
  const resets = starts.filter(({ mayHaveFailed }) => mayHaveFailed).map(({ unit }) => unit);
  const reset = resets.length === 0 ? [] : [script`systemctl reset-failed -- ${resets} 2>/dev/null`];
  const units = starts.map(({ unit }) => unit);
  const start = script`systemctl start -- ${units}`;
  return [run("start the units", lines([...reset, start, watchTogether(units)]))];
}
