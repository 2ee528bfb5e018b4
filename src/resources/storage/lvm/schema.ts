/**
 * @module Settings of `conn3x_lvm`.
 */

import {
  each,
  entries,
  matching,
  onRemoveUnused,
  recordedIdentity,
  singleLine,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { deviceMissing, identityError } from "../shared/identity-check.ts";

/** lvm(8), "VALID NAMES". */
const validName = /^[\w+][\w+.-]{0,126}$/;

const devicePaths = each(matching(/^\/dev\/[^\s|]+$/, "a path below /dev"));

export type LvmSettings = typeof lvmSettings;

export const lvmSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the volume group.",
    check: matching(validName, "a name of letters, digits and any of _ + . -"),
  }),
  devices: stringList({
    optional: true,
    observed: true,
    description:
      "Its physical volumes: blank devices, or physical volumes of no group. Unset: the group must exist.",
    check: (devices, show) =>
      new Set(devices).size < devices.length ? "must name each device once" : devicePaths(devices, show),
  }),
  volumes: stringMap({
    optional: true,
    observed: true,
    description:
      "The least size of each logical volume, by name: `10G`, `50%VG` of the group, or `100%FREE` of what the others leave when it is created. An ext or XFS file system grows with its volume.",
    check: entries(
      matching(validName, "a name of letters, digits and any of _ + . -"),
      matching(
        /^(?:(?=.*[1-9])\d+(?:\.\d+)?[MGTPmgtp](?:iB)?|(?:100|[1-9]\d?)%(?:VG|FREE))$/,
        'a size such as "10G", "50%VG" or "100%FREE"',
      ),
    ),
  }),
  lvcreate_options: stringList({
    optional: true,
    hostEffect: false,
    description: 'Further arguments of `lvcreate` for new volumes, such as `["--stripes", "2"]`.',
    check: each(singleLine),
  }),
  uuid: string({
    ...recordedIdentity,
    description: "The UUID of the volume group. Another group with its name is an error.",
  }),
  device_uuids: stringMap({
    ...recordedIdentity,
    reveals: ["devices"],
    description: "The UUIDs of the physical volumes in `devices`, by path.",
  }),
  volume_uuids: stringMap({
    ...recordedIdentity,
    reveals: ["volumes"],
    description: "The UUIDs of the logical volumes in `volumes`, by name.",
  }),
  on_remove: onRemoveUnused(
    "the named volumes are removed **with their data**, and with `devices` also the group if it has no others",
  ),
  identity_error: identityError("devices"),
  device_missing: deviceMissing,
};
