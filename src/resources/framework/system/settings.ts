/**
 * @module Checks that the settings of system kinds share.
 */
import { string } from "../../../values/schema/schema.ts";
import { entries, matching } from "../checks.ts";

export const accountName = matching(/^\w[\w.@-]*\$?$/, "the name of a user");

export const environmentVariables = entries(
  matching(/^[A-Za-z_]\w*$/, "a name of letters, digits and underscores"),
  matching(/^.*$/, "one line"),
);

/** The flags of a computed attribute that records the identity of a device. */
export const recordedIdentity = {
  computed: true,
  observed: true,
  recorded: true,
  hostEffect: false,
} as const;

/** The `uuid` attribute of a swap area or mount: see `uuidToRecord`. */
export const deviceUuid = string({
  ...recordedIdentity,
  description:
    "The UUID on the device, if the device has a name that can change, such as `/dev/sdb`; otherwise null. Another UUID under that name is an error.",
});
