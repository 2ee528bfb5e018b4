/**
 * @module Applies the unit files of a loop as one transaction. systemd reloads its configuration once, and the new services are
 * watched during the same second.
 */

import {
  type BatchHooks,
  getFacts,
  getFileText,
  type Script,
  script,
  slowScript,
} from "../../framework/index.ts";
import { startNewUnits } from "../service/systemd.ts";
import type { UnitFacts } from "./facts.ts";
import { extractInstallSettings, reloadUnits } from "./operations.ts";
import type { UnitSettings } from "./schema.ts";

export const unitBatch: BatchHooks<UnitSettings, UnitFacts> = {
  // A timer is paused during its change, and a failed transaction could leave it paused.
  group: ({ config: { name, user_scope } }) =>
    user_scope === null && !String(name).endsWith(".timer") ? "units" : undefined,
  predict({ step: { name, desired, found }, earlierOfKind }) {
    const unit = getFacts(found)?.unit;
    if (unit === undefined || unit.isOffline) return undefined;
    // A later step must not be changed before the units of the earlier one have started.
    if (earlierOfKind.some((other) => other.name !== name || other.desired.name === desired.name))
      return undefined;
    // No read would show that a transaction has failed to create these links.
    const links = extractInstallSettings(String(desired.content));
    const oldLinks = extractInstallSettings(getFileText(getFacts(found)!.files[0]!));
    if (unit.exists ? links !== oldLinks : /^\s*(?:Alias|Also)\s*=/m.test(String(desired.content)))
      return undefined;
    const keepsState = (["running", "enabled"] as const).every(
      (name) => (desired[name] ?? unit[name]) === unit[name],
    );
    // An earlier unit can start one that exists. A oneshot unit can forget that it has run, and would be started again.
    const isNew =
      !unit.exists && desired.drop_in === null && !/^\s*Type\s*=\s*oneshot/m.test(String(desired.content));
    const startsOthers = earlierOfKind.some(
      (other) => other.desired.running && !getFacts(other.found)!.unit!.exists,
    );
    return isNew || (keepsState && (unit.running || !startsOthers)) ? found : undefined;
  },
  merge({ steps }) {
    const parts = steps.map(({ desired, found, operations }) => {
      const reload = operations.indexOf(reloadUnits);
      const [verification, ...writes] = operations.slice(0, Math.max(0, reload));
      const isNew = verification !== undefined && !getFacts(found)!.unit!.exists;
      return { ...desired, verification, writes, isNew, rest: isNew ? [] : operations.slice(reload + 1) };
    });
    const [enabled = [], started = []] = (["enabled", "running"] as const).map((setting) =>
      parts.filter((part) => part.isNew && part[setting]).map(({ name }) => name),
    );
    const run = (purpose: string, body: Script) => slowScript(purpose, body, { isContained: true });
    return [
      ...parts.flatMap(({ verification }) => verification ?? []),
      ...parts.flatMap(({ writes }) => writes),
      ...(enabled.length === 0
        ? []
        : [run("enable the units", script`systemctl enable --no-reload -- ${enabled}`)]),
      reloadUnits,
      ...parts.flatMap(({ rest }) => rest),
      ...(started.length === 0 ? [] : [run("start the units", startNewUnits(started))]),
    ];
  },
};
