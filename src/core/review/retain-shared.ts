/** @module Keeps the objects, and the parts of objects, that one instance gives up while another one declares them. */
import { kinds } from "../../resources/index.ts";
import type { Decision, KeepOnHostReason } from "../../revision/plan-decision.ts";
import { once } from "../../values/memoize.ts";
import { isNull } from "../../values/value.ts";
import { findKeptParts, withKeptParts } from "../claims/shared-parts.ts";
import { findRetentions } from "../objects/object-claims.ts";
import { keepObject, removesObject } from "../objects/object-removal.ts";
import type { Change } from "./change.ts";
import { toManagedObject } from "./instance-views.ts";
import type { Verdict } from "./verdict.ts";

/** Returns a verdict for each change that must keep something for another instance. */
export function retainShared(changes: readonly Change[]): Map<Change, Verdict> {
  const verdicts = new Map<Change, Verdict>();
  const changing = changes.filter(
    (one) => one.decision.action !== "none" && !one.outside && kinds.has(one.type),
  );
  if (changing.length === 0) return verdicts;
  const listPlanned = (matches: (change: Change) => boolean) =>
    changes
      .filter((one) => matches(one) && !isNull(one.after) && kinds.has(one.type))
      .map((one) => toManagedObject(one, "after"));
  const listDeclared = once(() => listPlanned(({ outside }) => outside !== "unselected"));
  const unselected = listPlanned(({ outside }) => outside === "unselected");
  const ending = changing.filter((change) => removesObject(change) !== "no");
  const removed = ending.map((one) => ({
    ...toManagedObject(one, "before"),
    isDeletedLast: isDeletedLast(one.decision),
  }));
  const retentions = removed.length === 0 ? [] : findRetentions(removed, listDeclared(), unselected);
  for (const [i, change] of ending.entries()) {
    const retention = retentions[i];
    if (retention === undefined) continue;
    const decision = avoidingHost.has(change.decision.keeps)
      ? change.decision
      : keepObject(change, retention.keeps);
    verdicts.set(change, { decision, retention });
  }
  const describe = (change: Change) => ({ ...change, getStored: () => toManagedObject(change, "before") });
  for (const [change, keptParts] of findKeptParts(changing, describe, listDeclared, unselected)) {
    const verdict = verdicts.get(change);
    verdicts.set(change, {
      ...verdict,
      keptParts,
      decision: withKeptParts((verdict ?? change).decision, keptParts),
    });
  }
  return verdicts;
}

/** The reasons that a retention must not replace, because they also keep the apply from contacting the host. */
const avoidingHost: ReadonlySet<KeepOnHostReason | undefined> = new Set([
  "host_gone",
  "host_removed",
  "host_replaced",
]);

/** Checks whether an object is deleted only after its replacement has been created. */
const isDeletedLast = ({ createFirst, reasons }: Decision): boolean =>
  createFirst === true || reasons.some(({ kind }) => kind === "deposed");
