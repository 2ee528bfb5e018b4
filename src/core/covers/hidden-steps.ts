/** @module Warns about the objects of earlier steps that a new mount will hide (rule L5). */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findCoveringKey } from "../../model/covers.ts";
import { precedes } from "../../model/host-model.ts";
import { getKeyPath, getProperty, includesKey } from "../../model/key.ts";
import { displayName, stepName } from "../../values/step-name.ts";
import { findDeclaredRoute, toApply } from "../forecast/instance-transition.ts";
import type { Change } from "../review/change.ts";

/** Returns a warning for each such step. A step that only creates the mount point loses nothing. */
export function findHiddenSteps(changes: readonly Change[]): readonly Diagnostic[] {
  const mounts = changes.filter((one) => one.decision.covers).map(toApply);
  if (mounts.length === 0) return [];
  const byHost = Map.groupBy(changes, ({ type, after }) => findDeclaredRoute(type, after));
  return mounts.flatMap((mount) =>
    byHost.get(mount.host)!.flatMap((change) => {
      const step = toApply(change);
      const { decision, subject } = mount.change;
      const lost = step.claims.filter(
        ({ key, setting }) =>
          change.wanted?.has(setting) && getProperty(key) !== "type" && !includesKey(decision.covers!, key),
      );
      if (!precedes(step, mount)) return [];
      const cover = findCoveringKey(decision.covers!, lost);
      if (cover === undefined) return [];
      const name = stepName(subject);
      const detail = `${displayName(change.subject)} runs before the mount on ${getKeyPath(cover)}, which will hide its result. Move that step after the mount.`;
      return warningDiagnostic("mount-hides-step", "Mount hides an earlier step", detail, {
        address: subject.address,
        ...(name !== undefined && { stepName: name }),
        ...(subject.host !== undefined && { host: subject.host }),
      });
    }),
  );
}
