/**
 * @module Settings of `conn3x_swap`.
 */

import {
  absolutePath,
  bool,
  deviceUuid,
  liveSetting,
  number,
  onRemove,
  parseSize,
  string,
} from "../../framework/index.ts";
import { mebibyte } from "../shared/block-devices.ts";
import { deviceMissing, identityError } from "../shared/identity-check.ts";

export type SwapSettings = typeof swapSettings;

export const swapSettings = {
  path: {
    ...absolutePath({}, [
      { role: "managed" },
      // The owner of a file could keep it open and read the host's memory. Devices are writable by the group disk.
      { role: "read", select: (path: string) => (path.startsWith("/dev/") ? [] : [path]) },
    ]),
    description: "The path of the swap file or block device.",
  },
  size: string({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The size of the swap file, such as `512M` or `2G`. It must be a multiple of 1 MiB. When the size changes, Conn3x creates the new file before it deactivates the old one. Leave it unset for a device, or to keep the size of an existing file.",
    check(size) {
      const bytes = parseSize(size) ?? 0;
      return bytes > 0 && bytes % mebibyte === 0
        ? undefined
        : 'must be a multiple of 1 MiB with a unit, such as "512M" or "2G"';
    },
    equivalent: (a, b) => parseSize(a) === parseSize(b),
  }),
  priority: number({
    optional: true,
    observed: true,
    default: -1,
    description:
      "The swap priority, from 0 to 32767. Swap space with a higher priority is used first. Defaults to -1, which lets the kernel choose.",
    check: (priority) =>
      Number.isInteger(priority) && priority >= -1 && priority <= 32767
        ? undefined
        : "must be a whole number from -1 to 32767",
  }),
  active: bool({
    optional: true,
    observed: true,
    default: true,
    description: "Whether the swap space is activated, both immediately and at boot. Defaults to `true`.",
  }),
  live: liveSetting(
    "Whether to activate or deactivate the swap space now. If false, Conn3x only creates the swap file and writes the entry, and never formats a device.",
  ),
  uuid: deviceUuid,
  unsafe_permissions: string({
    computed: true,
    observed: true,
    description:
      "The mode and owner of the swap file if other users than root can access it, or null. The apply then sets the mode 0600 and the owner root.",
  }),
  on_remove: onRemove,
  identity_error: identityError("path"),
  device_missing: deviceMissing,
};
