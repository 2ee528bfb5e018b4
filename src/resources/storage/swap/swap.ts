/**
 * @module `conn3x_swap`: swap space in a file or on a device.
 *
 * Its peers leave this to a chain of commands, whose faults it avoids:
 * - An existing file is overwritten, or a device with data is formatted.
 * - A new size is ignored because the file exists; a file that does not fit fills the disk.
 * - All swap entries have the mount point `none` and replace each other; one written as `UUID=` is duplicated.
 *
 * Reported in ansible/ansible#26036, #30090.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { obstacle } from "../../framework/obstacles.ts";
import { importPath, pathId } from "../../framework/paths/settings.ts";
import { converging } from "../../framework/system/converge.ts";
import { fstabPath } from "../../framework/system/fstab.ts";
import { observeViews } from "../../framework/system/observe.ts";
import { describeUuidMismatch, searchForUuid, uuidAlias, uuidToRecord } from "../shared/device-uuid.ts";
import { withIdentityCheck } from "../shared/identity-check.ts";
import { formatSize } from "../shared/sizes.ts";
import { type SwapFacts, swapFacts } from "./facts.ts";
import { isSwap, operateSwap, removeSwap, viewOfSwapEntry } from "./operate.ts";
import { swapSchema } from "./schema.ts";

const uncheckedKind: StepKind<SwapFacts> = {
  role: "step",
  name: "swap",
  type: "conn3x_swap",
  example: `step "swap" {
  swap {
    path = "/swapfile"
    size = "2G"
  }
}`,
  id: { ...pathId, alias: uuidAlias },
  imported: importPath,
  check: ({ path, size }) =>
    typeof path === "string" && path.startsWith("/dev/") && typeof size === "string"
      ? [
          obstacle(
            "size",
            "swap-size-on-device",
            "Device has a size of its own",
            "The whole device is used: leave size out.",
          ),
        ]
      : [],
  facts: swapFacts,
  closer: searchForUuid(),
  // An area that cannot be probed is not gone.
  isOurs: (facts) => facts.entries.length > 0 && (isSwap(facts) || facts.device.state === "unknown"),
  observe: ({ entries, size, livePriority, device }, object) =>
    observeViews(swapSchema, object, ...entries.map(viewOfSwapEntry), {
      active: livePriority !== undefined,
      priority: livePriority,
      size: object.size === null || size === undefined ? undefined : formatSize(size),
      uuid: device.state === "unknown" ? undefined : uuidToRecord(object.path, device),
    }),
  exclusive: () => fstabPath,
  makesHolder: (found) => found.state === "present" && found.facts.device.state === "missing",
  ...converging({
    noun: "swap space",
    schema: swapSchema,
    obstacle: findObstacle,
    operate: operateSwap,
    remove: removeSwap,
  }),
};

export const swapKind = withIdentityCheck(uncheckedKind, {
  setting: "path",
  mismatch: (facts, { path, uuid }) => describeUuidMismatch(path, uuid, facts),
  isDetached: ({ device }) => device.state === "missing",
});

function findObstacle(want: PlainObject, facts: SwapFacts): Diagnostic | undefined {
  const { device } = facts;
  const refuse = (problem: string) =>
    obstacle(
      "path",
      "unusable-swap-space",
      "Cannot be used as swap space",
      `${String(want.path)} ${problem}.`,
    );
  if (device.state === "unknown") return refuse(device.why);
  if (device.state === "missing")
    return want.size === null ? refuse("does not exist. For a new swap file, set size") : undefined;
  if (!device.isFile && want.size !== null) return refuse("is a device: leave size out");
  if (isSwap(facts)) return undefined;
  if (device.state === "used")
    return refuse(`holds ${device.type}. If its data may be destroyed, erase it with \`wipefs -a\``);
  return device.isFile
    ? refuse("is a file, and not a swap file. Remove it, or choose another path")
    : undefined;
}
