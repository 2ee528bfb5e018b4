/**
 * @module Defines `conn3x_swap`, which manages swap space in a file or on a device.
 * Other tools need a sequence of shell commands for this, which often has these bugs:
 * - An existing file is overwritten, or a device that contains data is formatted.
 * - A new size is ignored because the file exists, or an oversized file fills the disk.
 * - Swap entries in fstab overwrite each other because they share the mount point `none`.
 * - An entry that uses `UUID=` is duplicated.
 * Reported in ansible/ansible#26036, #30090.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type Claim,
  claimPath,
  claimSharedFile,
  type Diagnostic,
  driftedValues,
  errorAt,
  excerpt,
  type FstabEntry,
  formatSize,
  fstabPath,
  normalizeSlashes,
  type PartialValues,
  type Planned,
  type Problems,
  pathId,
  pathImport,
  pathKey,
  propertyKey,
  type ReadRequest,
  reportReadFailure,
  type ValidateRequest,
} from "../../framework/index.ts";
import { claimFstabEntry } from "../mount/fstab.ts";
import { claimDeviceContent } from "../shared/block-devices.ts";
import { describeUuidMismatch, searchForUuid, uuidAlias, uuidToRecord } from "../shared/device-uuid.ts";
import { type DevicePreconditionRequest, defineStorageStep } from "../shared/identity-check.ts";
import { type SwapFacts, swapFacts } from "./facts.ts";
import { applySwap, isSwap, parseSwapOptions, removeSwap } from "./operations.ts";
import { type SwapSettings, swapSettings } from "./schema.ts";

export const swapKind = defineStorageStep(
  {
    name: "swap",
    description:
      "Manages swap space in a file or on a device. The swap space is activated and added to `/etc/fstab`. Conn3x never formats a device or file that contains other data. Removing the step also deletes the swap file if Conn3x created it.",
    example: `step "swap" {
  swap {
    path = "/swapfile"
    size = "2G"
  }
}`,
    settings: swapSettings,
    validate: rejectSizeOnDevice,
    occupies: {
      id: { ...pathId, alias: uuidAlias },
      paths: [fstabPath],
      lock: () => fstabPath,
      claims: ({ settings, facts }) => [
        claimDeviceContent(settings.path, "swap", "path"),
        { key: propertyKey(pathKey(settings.path), "content"), role: "sets", value: "swap", setting: "path" },
        ...claimPath(settings.path, {
          role: "creates-if-missing",
          followsLinks: true,
          exists: facts && facts.device.state !== "missing",
        }),
        ...claimSharedFile(fstabPath, "path"),
        ...claimSwapEntry(settings),
      ],
    },
    read: {
      query: swapFacts,
      followUp: searchForUuid<SwapFacts>(),
      // If the device cannot be probed, assume that the swap area still exists. A deleted swap file is drift, so that
      // removing the step still removes the entry that Conn3x created.
      exists: ({ settings, facts, wasCreated }) =>
        facts.entries.length > 0 &&
        (isSwap(facts) ||
          isEntryOnly(settings) ||
          facts.device.state === "unknown" ||
          (wasCreated === true && isFileMissing(settings, facts))),
      values: readValues,
      differences: {
        unsafe_permissions: ({ found: { unsafe_permissions: found } }) =>
          typeof found === "string"
            ? [
                {
                  text: `The swap file has ${excerpt(found)}, so other users can access swapped memory.`,
                  remedy: "It will be restricted to root.",
                },
              ]
            : [],
        size: ({ host }) =>
          host?.facts.device.state === "missing"
            ? [{ text: "The swap file is missing.", remedy: "It will be created." }]
            : undefined,
      },
      onFailure: reportReadFailure("swap space"),
    },
    plan: {
      editedFiles: ({ facts }) => ({ [fstabPath]: facts.fstab }),
      modify: ({ diff }) => diff.setNew("unsafe_permissions", null),
    },
    apply: applySwap,
    delete: removeSwap,
    import: pathImport,
  },
  {
    setting: "path",
    mismatch: (facts, { path, uuid }) => describeUuidMismatch(path, uuid, facts),
    isDetached: ({ device }) => device.state === "missing",
    findPreconditionError,
  },
);

function rejectSizeOnDevice({ config: { path, size } }: ValidateRequest<SwapSettings>): Problems {
  if (typeof path !== "string" || !path.startsWith("/dev/") || typeof size !== "string") return [];
  const detail =
    'The setting "size" applies only to swap files, because swap on a device always uses the entire device. Remove "size".';
  return [errorAt("size", "swap-size-on-device", "Unsupported size for a swap device", detail)];
}

/** Checks whether a step manages only its entry in fstab, because the device need not exist before the next boot. */
const isEntryOnly = ({ live, size }: Pick<Planned<SwapSettings>, "live" | "size">): boolean =>
  live === false && size === null;

const isFileMissing = ({ size }: Pick<Planned<SwapSettings>, "size">, { device }: SwapFacts): boolean =>
  size !== null && device.state === "missing";

function readValues({ settings, facts }: ReadRequest<SwapSettings, SwapFacts>): PartialValues<SwapSettings> {
  if (isFileMissing(settings, facts)) return { size: null };
  const { entries, size, livePriority, device } = facts;
  return driftedValues(swapSettings, settings, ...entries.map(parseSwapOptions), {
    ...(settings.live && { active: livePriority !== undefined, priority: livePriority }),
    size: settings.size === null || size === undefined ? undefined : formatSize(size),
    unsafe_permissions: isSwap(facts) ? facts.unsafePermissions : null,
    uuid:
      device.state === "unknown" || isEntryOnly(settings) ? undefined : uuidToRecord(settings.path, device),
  });
}

function findPreconditionError({
  desired,
  facts,
}: DevicePreconditionRequest<SwapSettings, SwapFacts>): Diagnostic | undefined {
  if (isEntryOnly(desired)) return undefined;
  const { device } = facts;
  const refuse = (problem: string) =>
    errorAt("path", "unusable-swap-space", "Cannot use path as swap space", `${desired.path} ${problem}.`);
  if (device.state === "unknown") return refuse(device.why);
  if (device.state === "missing")
    return desired.size === null ? refuse('does not exist. To create a swap file, set "size"') : undefined;
  if (!device.isFile && desired.size !== null)
    return refuse('is a device, and swap always uses the entire device. Remove "size"');
  if (isSwap(facts)) return undefined;
  if (device.state === "used")
    return refuse(
      `already contains data (${device.type}). If you no longer need the data, erase it with "wipefs -a"`,
    );
  return device.isFile
    ? refuse("already exists and is not a swap file. Remove the file, or choose another path")
    : undefined;
}

function claimSwapEntry({ path, active, priority }: Planned<SwapSettings>): readonly Claim[] {
  if (typeof active !== "boolean" || typeof priority !== "number") return [];
  const source = normalizeSlashes(path);
  const options = [...(active ? [] : ["noauto"]), ...(priority < 0 ? [] : [`pri=${priority}`])];
  // An entry that names the area by UUID or label may be for this device, which only the host can determine.
  const selects = (found: FstabEntry) =>
    found.type === "swap" && (found.source === source || /^\w+=/.test(found.source));
  const isCurrent = (found: FstabEntry) =>
    found.source !== source || isDeepStrictEqual(parseSwapOptions(found), { active, priority });
  return [
    claimFstabEntry({ source, path: "none", type: "swap", options, dump: 0, pass: 0 }, selects, isCurrent),
  ];
}
