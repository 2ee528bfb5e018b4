/**
 * @module Settings of `conn3x_swap`.
 */

import { absolutePath, bool, deviceUuid, number, onRemove, string } from "../../framework/index.ts";
import { mebibyte, parseSize } from "../shared/block-devices.ts";
import { deviceMissing, identityError } from "../shared/identity-check.ts";

export type SwapSettings = typeof swapSettings;

export const swapSettings = {
  path: {
    ...absolutePath(() => ({ what: "anything", followsLinks: true })),
    description: "The swap file, or a block device.",
  },
  size: string({
    optional: true,
    observed: true,
    description:
      "Size of the file in whole MiB: `512M`, `2G`. For another size a new file is made before the old one is given up. Unset for a device, or to keep an existing file.",
    check(size) {
      const bytes = parseSize(size) ?? 0;
      return bytes > 0 && bytes % mebibyte === 0
        ? undefined
        : 'must be whole MiB with a unit, such as "512M" or "2G"';
    },
    equivalent: (a, b) => parseSize(a) === parseSize(b),
  }),
  priority: number({
    optional: true,
    observed: true,
    default: -1,
    description: "0 to 32767: higher ones are used first. Default -1: the kernel chooses.",
    check: (priority) =>
      Number.isInteger(priority) && priority >= -1 && priority <= 32767
        ? undefined
        : "must be a whole number from -1 to 32767",
  }),
  active: bool({
    optional: true,
    observed: true,
    default: true,
    description: "Whether it is in use, now and after a boot. Default true.",
  }),
  uuid: deviceUuid,
  on_remove: onRemove,
  identity_error: identityError("path"),
  device_missing: deviceMissing,
};
