/** @module Builds the operations that create, activate and remove swap areas. See mkswap(8) and swapon(8). */

import {
  type ApplyRequest,
  type DeleteRequest,
  definiteValue,
  enterParentDirectory,
  type FstabEntry,
  isCreated,
  lines,
  normalizeSlashes,
  type Operation,
  parseSize,
  pathKey,
  quickScript,
  raw,
  removeFileAt,
  type Script,
  type Settings,
  script,
  slowScript,
  sweep,
  sweepFunction,
  temporaryName,
} from "../../framework/index.ts";
import { writeFstab } from "../mount/fstab.ts";
import { mebibyte, requireBlank } from "../shared/block-devices.ts";
import { requireSameUuid } from "../shared/device-uuid.ts";
import type { SwapFacts } from "./facts.ts";
import type { SwapSettings } from "./schema.ts";

/** The swap settings that are stored in the options of an fstab entry. */
type SwapFstabOptions = Pick<Settings<SwapSettings>, "active" | "priority">;

/** Reads the `active` and `priority` settings from the options of a swap entry in fstab. */
export const parseSwapOptions = ({ options }: FstabEntry): SwapFstabOptions => ({
  active: !options.includes("noauto"),
  priority: Number(/(?:^|,)pri=(\d+)/.exec(options.join())?.[1] ?? -1),
});

export const isSwap = ({ device }: SwapFacts): boolean => device.state === "used" && device.type === "swap";

/**
 * Returns the operations that bring a swap area to its desired state. If drift in a setting is ignored, neither its
 * value in fstab nor its value in the running kernel is changed.
 */
export function applySwap({
  desired,
  facts,
  isIgnored,
}: ApplyRequest<SwapSettings, SwapFacts>): readonly Operation[] {
  const path = normalizeSlashes(desired.path);
  const size = parseSize(desired.size ?? "");
  const isInUse = desired.live && facts.livePriority !== undefined;
  const managedActive = isIgnored("active") ? undefined : definiteValue(desired.active);
  const managedPriority = isIgnored("priority") ? undefined : definiteValue(desired.priority);
  const [old = { active: true, priority: -1 }] = facts.entries.map(parseSwapOptions);
  const stored = { active: managedActive ?? old.active, priority: managedPriority ?? old.priority };
  const active = desired.live && (managedActive ?? isInUse);
  const priority = managedPriority ?? facts.livePriority ?? stored.priority;
  const isNewFile = size !== undefined && size !== facts.size;
  const staysInUse = active && !isNewFile && facts.livePriority === priority;
  const operations: Operation[] = [];
  if (isNewFile) operations.push(swapOperation(path, "create", createFile(path, size, isInUse), true));
  else if (desired.live && !isSwap(facts))
    operations.push(swapOperation(path, "format", script`${requireBlank(path)}; mkswap ${path}`));
  else if (isInUse && !staysInUse) operations.push(deactivate(path, facts));
  if (!isNewFile && isSwap(facts) && facts.unsafePermissions !== null)
    operations.push(swapOperation(path, "protect", script`chown 0:0 ${path} && chmod 600 ${path}`));
  if (active && !staysInUse)
    operations.push(
      swapOperation(path, "activate", lines([requireSameDevice(path, facts), activate(path, priority)])),
    );
  return [...operations, ...updateFstab(stored, path, facts, isNewFile)];
}

/**
 * Returns the operations that update the swap area's fstab entry. An existing entry keeps its source and its unrelated
 * options.
 *
 * @param isNewFile whether the file is recreated, in which case its previous UUID and label no longer exist
 */
function updateFstab(
  { active, priority }: SwapFstabOptions,
  path: string,
  facts: SwapFacts,
  isNewFile: boolean,
): readonly Operation[] {
  const [old] = facts.entries;
  const isStale = ({ source }: FstabEntry) => isNewFile && !source.startsWith("/");
  const isCurrent = (entry: FstabEntry) => {
    const found = parseSwapOptions(entry);
    return !isStale(entry) && found.active === active && found.priority === priority;
  };
  if (old !== undefined && facts.entries.every(isCurrent)) return [];
  const options = [
    ...(old?.options ?? ["sw"]).filter((one) => !/^(?:pri=|noauto$)/.test(one)),
    ...(priority < 0 ? [] : [`pri=${priority}`]),
    ...(active ? [] : ["noauto"]),
  ];
  const source = old === undefined || isStale(old) ? path : old.source;
  return writeEntry(facts, { path: "none", type: "swap", dump: 0, pass: 0, ...old, source, options });
}

const writeEntry = ({ fstab, entries }: SwapFacts, entry: FstabEntry | undefined): readonly Operation[] =>
  writeFstab(
    fstab,
    ({ source, type }) => type === "swap" && entries.some((one) => one.source === source),
    entry,
  );

/**
 * Returns a script that creates a swap file. The file must not be sparse, and on Btrfs copy-on-write must be disabled
 * (`chattr +C`) while it is still empty.
 */
const createFile = (path: string, bytes: number, isInUse: boolean): Script => script`${sweepFunction}
${sweep([path])}
new=./${temporaryName(path)}
trap 'rm -f -- "$new"' EXIT
trap 'exit 1' HUP INT TERM PIPE
(umask 077 && set -C && : >"$new") || exit
chattr +C "$new" 2>/dev/null
# shellcheck disable=SC2046 # Each field of the output is an argument.
set -- $(stat -f -c '%f %S' .)
[ $(($1 * $2)) -gt ${bytes} ] || c3x_refuse "does not fit: its file system has only $(($1 * $2 / ${mebibyte})) MiB free"
fallocate -l ${bytes} "$new" 2>/dev/null || dd if=/dev/zero of="$new" bs=${mebibyte} count=${bytes / mebibyte} || exit
mkswap "$new" && c3x_label f "$c3x_name" -h "$new" ${isInUse ? script`&& swapoff ${path}` : []} && mv -f -- "$new" "./$c3x_name"`;

const activate = (path: string, priority: number): Script =>
  script`swapon ${priority < 0 ? [] : ["-p", String(priority)]} ${path}`;

/**
 * Returns a script that verifies the UUID of a swap device. A swap file is not checked, because resizing it changes its
 * UUID.
 */
const requireSameDevice = (path: string, { device, size }: SwapFacts): Script =>
  size === undefined ? requireSameUuid(path, device) : raw("");

const deactivate = (path: string, facts: SwapFacts): Operation =>
  swapOperation(path, "deactivate", lines([requireSameDevice(path, facts), script`swapoff ${path}`]));

const swapOperation = (path: string, verb: string, body: Script, parents = false): Operation =>
  slowScript(
    `${verb} the swap space ${path}`,
    script`${enterParentDirectory(path, true, parents)}
${body}`,
    { work: `device ${path}` },
  );

export function removeSwap({
  prior,
  facts,
  ownership,
}: DeleteRequest<SwapSettings, SwapFacts>): readonly Operation[] {
  const path = normalizeSlashes(prior.path);
  const deletes =
    isSwap(facts) &&
    facts.size !== undefined &&
    (isCreated(ownership, pathKey(path)) || prior.on_remove === "delete");
  return [
    ...(!prior.live || facts.livePriority === undefined ? [] : [deactivate(path, facts)]),
    ...writeEntry(facts, undefined),
    ...(deletes
      ? [quickScript(`remove the swap file ${path}`, removeFileAt(path, { follow: true, isExplicit: true }))]
      : []),
  ];
}
