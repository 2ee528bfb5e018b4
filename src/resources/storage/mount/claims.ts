/** @module Declares the claims of `mount`: its entry in fstab, and the unit that systemd generates from the entry. */
import {
  type Claim,
  claimUnitState,
  definiteValue,
  type FstabEntry,
  hasUnknown,
  isSameSet,
  knownStrings,
  normalizeSlashes,
  type Planned,
} from "../../framework/index.ts";
import { claimFstabEntry } from "./fstab.ts";
import { desiredMountState } from "./operations.ts";
import type { MountSettings } from "./schema.ts";

/** Returns the name of a mount point's unit, as `systemd-escape --path --suffix=mount` does (systemd.unit(5)). */
function getMountUnit(path: string): string {
  const escaped = normalizeSlashes(path)
    .slice(1)
    .replace(/^\.|[^\w:./]/gu, (character) => Buffer.from(character).toString("hex").replace(/../g, "\\x$&"));
  return `${escaped.replaceAll("/", "-") || "-"}.mount`;
}

/** Returns the result of `desiredMountState` for planned settings, whose unknown values count as unset. */
export const getPlannedMountState = ({ mounted, options }: Planned<MountSettings>): boolean | undefined =>
  desiredMountState({
    mounted: typeof mounted === "boolean" ? mounted : null,
    options: knownStrings(options),
  });

/** Returns the claim that the mount unit is active or inactive. */
export function claimMountUnit(settings: Planned<MountSettings>): readonly Claim[] {
  if (hasUnknown([settings.mounted, settings.options])) return [];
  return claimUnitState(
    getMountUnit(settings.path),
    { running: getPlannedMountState(settings) ?? null },
    "mounted",
  );
}

/** Returns the requirement that fstab has the entry of a mount. */
export function claimMountEntry(settings: Planned<MountSettings>): readonly Claim[] {
  const { source, type, options, pass } = settings;
  if (typeof source !== "string" || typeof type !== "string" || hasUnknown(options)) return [];
  const path = normalizeSlashes(settings.path);
  const entry = {
    path,
    source,
    type,
    options: knownStrings(options),
    dump: 0,
    pass: definiteValue(pass) ?? 0,
  };
  const listOptions = (one: FstabEntry) => one.options.filter((option) => option !== "defaults");
  const isCurrent = (found: FstabEntry) =>
    found.source === source && found.type === type && isSameSet(listOptions(found), listOptions(entry));
  return [claimFstabEntry(entry, (found) => found.path === path, isCurrent)];
}
