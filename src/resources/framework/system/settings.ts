/** @module Validators and setting schemas that are shared by the system and storage resource types. */
import { string } from "../../../values/schema/schema.ts";
import { entries, matching } from "../setting-checks.ts";

export const accountName = matching(/^\w[\w.@-]*\$?$/, "a valid user name");

export const environmentVariables = entries(
  matching(/^[A-Za-z_]\w*$/, "a name that consists of letters, digits and underscores"),
  matching(/^.*$/, "a single line"),
);

/** The schema options for a computed attribute that identifies a device, such as its UUID. */
export const recordedIdentity = {
  computed: true,
  observed: true,
  recorded: true,
  hostEffect: false,
} as const;

/** The declaration of the `uuid` attribute of a swap area or mount. See `uuidToRecord`. */
export const deviceUuid = string({
  ...recordedIdentity,
  description:
    "The UUID of the device. It is recorded if the device has a name that can change between boots, such as `/dev/sdb`, and is null otherwise. Conn3x reports an error if that name later refers to a device with a different UUID.",
});
