/**
 * @module Warns if a `run_once` step will not run at all, because its assigned host is excluded or unreachable, or its
 * `when` condition is false there. Unlike Ansible, Conn3x does not move the step to the first selected host. It also
 * warns if a step runs again because it moves to another host.
 */

import { isDelegated, repeatsResult } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { isIdle } from "../../../revision/forecast.ts";
import { isSkipped } from "../../../revision/skipped-instances.ts";
import { instanceAddress } from "../../../values/address.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { once } from "../../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../../values/nested-values.ts";
import { attributeEntries, isObservable } from "../../../values/schema/schema.ts";
import { isNull, isUnknown, stringValue } from "../../../values/value.ts";
import { valuesEqual } from "../../../values/value-equality.ts";
import { isHostSelected } from "../../evaluate/hosts/host-pattern.ts";
import { evaluateCircuitHosts, getInventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../../evaluate/names/early-scopes.ts";
import type { ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import {
  expandResource,
  getInstanceBindings,
  type InstanceExpansion,
  listAllInstanceKeys,
} from "../../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import { listLeftOut, type Plan, type PlannedChange } from "../../plan.ts";
import { mayLeaveGaps, type RunFilterOptions } from "../../select/selection-options.ts";
import { getResourceAddress } from "../../step-address.ts";
import { isHostListed } from "./removal-reason.ts";
import { findOrderingBlock, listRunOnceSteps, type RunOnceHosts } from "./run-once-hosts.ts";

interface WarningOptions extends RunFilterOptions {
  readonly isExternal?: boolean;
  /** The stored hosts, because a plan of the embedded engine omits the deletions that `-limit` excludes. */
  readonly runOnceHosts?: RunOnceHosts | undefined;
}

/**
 * Returns a warning for each `run_once` step that will be skipped even though its `circuit` block has planned changes,
 * and for the steps that move. The plan may come from the embedded engine, OpenTofu or Terraform.
 */
export function runOnceWarnings(
  plan: Plan,
  loaded: LoadedConfiguration,
  names: WarningOptions,
): readonly Diagnostic[] {
  const { mode, changes } = plan;
  const runOnceSteps = listRunOnceSteps(loaded);
  if (mode !== "normal" || runOnceSteps.length === 0) return [];
  const changing = new Set(
    changes.filter(({ decision }) => decision.action !== "none").map((one) => one.circuit),
  );
  const planned = new Set(changes.map(({ address }) => address));
  const scopes = getEarlyScopes(loaded.evalContext);
  const getStored = once(() => new Map(listLeftOut(plan).map((one) => [one.address, one])));
  const skipped = runOnceSteps.flatMap((step) => {
    const { resource, module } = step;
    const { expansion } = expandResource(resource, scopes.scope({}, undefined, module));
    const [key] = expansion === undefined ? [] : listAllInstanceKeys(expansion);
    const { circuit, member, host } = getInstanceSubject(resource, resource.address, key, expansion);
    if (host === undefined || !changing.has(circuit)) return [];
    const warning = (why: string, detail: string) =>
      warningDiagnostic("run-once-host-excluded", `"${member}" runs once, on ${host}, ${why}`, detail, {
        range: resource.range,
      });
    if (!planned.has(instanceAddress(resource.address, key))) {
      return mayLeaveGaps(names) ||
        isHostSelected(names.limit ?? [], host, getInventory(loaded).groupsOf(host)) ||
        isUpToDate(step, expansion!, plan, getStored(), scopes)
        ? []
        : warning(
            "which is not selected",
            `This run will skip the step. If the selected hosts depend on it, apply the configuration to ${host} first${names.isExternal ? "" : ", or move the step to a selected host with -run-once-on=HOST"}.`,
          );
    }
    const canMove = !names.isExternal && resource.origin!.runOn === undefined;
    const substitute = canMove ? findSubstituteHost(resource.address, changes) : undefined;
    if (substitute !== undefined)
      return warning(
        "which is unreachable",
        `The step will fail unless ${host} is back by then. To run it on another host instead, pass -limit='!${host}' -run-once-on=${substitute}.`,
      );
    const other = findOtherEnabledHost(step, host, loaded, scopes);
    if (other === undefined) return [];
    return warning(
      "where its condition is false",
      `The step will not run on any host, even though its condition is true on ${other}. To run it on that host, replace run_once with when = host.name == "${other}".`,
    );
  });
  return [...skipped, ...warnAboutMoves(plan, runOnceSteps, loaded, names)];
}

/** Returns a reachable host of the same circuit, if a step has a pending change on an unreachable host. */
function findSubstituteHost(step: string, changes: readonly PlannedChange[]): string | undefined {
  // A command is not read, so only the other steps show that its host is down.
  const unreached = changes.filter(
    (change) => change.unreached && !isDelegated(isNull(change.after) ? change.before : change.after),
  );
  const down = new Set(unreached.map(({ host }) => host));
  const pending = changes.find(
    (change) =>
      down.has(change.host) &&
      getResourceAddress(change) === step &&
      !isNull(change.after) &&
      !isIdle(change.decision) &&
      change.decision.action !== "none",
  );
  if (pending === undefined) return undefined;
  return changes.find(
    ({ circuit, role, host, after }) =>
      circuit === pending.circuit && role === "step" && !isNull(after) && !down.has(host),
  )?.host;
}

/**
 * Checks whether an excluded step is stored with the settings that it has now. A setting that depends on another step
 * counts as edited if the plan changes any step that it refers to.
 */
function isUpToDate(
  { resource, module, decoder, type, uses }: LoadedResource,
  expansion: InstanceExpansion,
  { changes }: Plan,
  stored: ReadonlyMap<string, PlannedChange>,
  scopes: ScopeFactory,
): boolean {
  const usesChange = changes.some(
    (one) => uses.includes(getResourceAddress(one)) && one.decision.action !== "none",
  );
  return listAllInstanceKeys(expansion).every((key) => {
    const { before, prior } = stored.get(instanceAddress(resource.address, key)) ?? {};
    if (before === undefined || prior?.tainted) return false;
    const config = decoder.decode(
      scopes.scope(getInstanceBindings(expansion, key), undefined, module),
      () => {},
    );
    const [old, now] = [before, config].map((object) => getFields(unmarkDeep(object).value)!);
    return attributeEntries(type.schema).every(([name, { computed, hostEffect, writeOnly }]) => {
      const value = now!.get(name)!;
      if (hostEffect === false || writeOnly !== undefined || (computed && isNull(value))) return true;
      return isWhollyKnown(value) ? valuesEqual(value, old!.get(name)!) : !usesChange;
    });
  });
}

/** Checks whether an instance is created, or runs again although its result has moved along with it. */
function isRunAnew({ decision: { action, edits }, after, movedFrom }: PlannedChange): boolean {
  if (action === "create") return !isSkipped(after);
  if (movedFrom === undefined || action === "delete") return false;
  const isEdited = edits.some(({ path }) => getRootName(path) !== "ssh");
  return isEdited && isUnknown(getFields(unmarkDeep(after).value)!.get("revision")!);
}

/** Finds the stored instance whose result could not move to a new one, which would therefore run again. */
const findLostResult = (
  stored: readonly PlannedChange[],
  created: PlannedChange,
): PlannedChange | undefined =>
  stored.find(
    ({ type, ownKey, before }) =>
      ownKey === created.ownKey &&
      repeatsResult(type, unmarkDeep(before).value, unmarkDeep(created.after).value),
  );

const lostResultError = (
  { address, member, host }: PlannedChange,
  to: string,
  range: SourceRange,
): Diagnostic =>
  errorDiagnostic(
    "run-once-host-changed",
    "Step with run_once would lose its result",
    `"${member}" would run again, on ${to} instead of ${host}. Its result cannot move between shards, under -engine with -refresh=false, or if its for_each depends on a step. To keep the result, put both hosts into one shard with "conn3x shards move", plan with a refresh, or keep ${host} as the first host. To run it again, forget it with "conn3x state rm '${address}'".`,
    { range },
  );

/**
 * Reports the steps of a circuit that leave the same host and run again. That is an error if they would keep their host or
 * their result in another run.
 */
function warnAboutMoves(
  { changes, leftOut = [] }: Plan,
  steps: readonly LoadedResource[],
  loaded: LoadedConfiguration,
  { isExternal, runOnceHosts, runOnceOn }: WarningOptions,
): readonly Diagnostic[] {
  const byResource = Map.groupBy([...changes, ...leftOut], getResourceAddress);
  const moves = steps.flatMap(({ resource: { address, range }, type }) => {
    const own = byResource.get(address) ?? [];
    const created = own.find(isRunAnew);
    const stored = own.filter((one) => !isNull(one.before) && (one !== created || !one.movedFrom));
    const hosts = [...(runOnceHosts?.[address] ?? []), ...stored.map(({ host }) => host!)];
    const hasNeverRun = stored.length > 0 && stored.every(({ before }) => isSkipped(before));
    if (created === undefined || hosts.length === 0 || hosts.includes(created.host!) || hasNeverRun)
      return [];
    // The user has chosen the host, and a step without an object leaves nothing behind.
    const isOnlyRun = created.host === runOnceOn && !isObservable(type.schema);
    const lost = findLostResult(stored, created);
    if (isOnlyRun && lost === undefined) return [];
    return {
      circuit: created.circuit!,
      member: created.member!,
      from: hosts[0]!,
      to: created.host!,
      range,
      lost,
    };
  });
  return [...Map.groupBy(moves, ({ circuit, from }) => `${circuit} ${from}`).values()].map((group) => {
    const { circuit, from, to, range } = group[0]!;
    const block = findOrderingBlock(loaded, circuit);
    const [members, isListed] = [
      group.map(({ member }) => `"${member}"`).join(", "),
      isHostListed(loaded, { circuit, host: from }),
    ];
    const pin =
      block === "rollout"
        ? `set first = ["${from}"] in the circuit's rollout block`
        : `add a rollout block with first = ["${from}"] and batch = "100%" to the circuit`;
    if (isExternal && isListed && !block)
      return errorDiagnostic(
        "run-once-host-changed",
        "Step with run_once would move to another host",
        `${members} would run again, on ${to} instead of ${from}, because OpenTofu and Terraform always use the first host of the circuit. To stay on ${from}, ${pin}, or apply without -engine. To move, name ${to} in that block instead.`,
        { range },
      );
    const lost = group.find((move) => move.lost)?.lost;
    if (lost !== undefined) return lostResultError(lost, to, range);
    const cause = block
      ? `A circuit with a ${block} block runs such steps on its first host, so that they precede the changes on all other hosts.`
      : `The run_once steps of a circuit share one host, and an earlier one is stored on ${to}.`;
    const remedy =
      to === runOnceOn
        ? `The objects of these steps stay on ${from} until a run includes that host.`
        : `${cause} To stay on ${from}, ${pin}.`;
    const advice = isListed
      ? remedy
      : `${from} is no longer a host of circuit "${circuit}". If it has been renamed, add a moved block for the host.`;
    return warningDiagnostic(
      "run-once-host-changed",
      `${members} will run again, on ${to} instead of ${from}`,
      `The new results of run_once replace the old ones on all hosts. ${advice}`,
      { range },
    );
  });
}

/**
 * If a `run_once` step's `when` is false on its assigned host, finds another host where it is true. No host is
 * contacted.
 */
function findOtherEnabledHost(
  { resource: { body, origin }, module }: LoadedResource,
  host: string,
  loaded: LoadedConfiguration,
  scopes: ScopeFactory,
): string | undefined {
  const when = findAttribute(body, "when");
  if (when === undefined || origin!.ownKeys) return undefined;
  const hosts = evaluateCircuitHosts(loaded, origin!.circuit, scopes)?.data ?? null;
  if (!isEntries(hosts) || !hosts.has(host)) return undefined;
  const conditionOn = (name: string) => {
    const each = { key: stringValue(name), value: hosts.get(name)! };
    return evaluate(when.expression, scopes.scope({ each }, undefined, module)).value.data;
  };
  return conditionOn(host) === false
    ? [...hosts.keys()].find((name) => conditionOn(name) === true)
    : undefined;
}
