/**
 * @module Settings of `conn3x_apparmor_profile`.
 */
import { bool, matching, oneOf, onRemove, string } from "../../framework/index.ts";

export type ProfileSettings = typeof profileSettings;

export const profileSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the file in `/etc/apparmor.d`: `usr.sbin.nginx`.",
    check: matching(/^\w[\w.+-]*$/, 'a file name such as "usr.sbin.nginx"'),
  }),
  content: string({
    optional: true,
    observed: true,
    description:
      "The policy, which `apparmor_parser` must accept before it is written. Unset: the file must exist, and is never changed or removed.",
  }),
  mode: oneOf(["enforce", "complain", "disabled"], {
    optional: true,
    observed: true,
    default: "enforce",
    description: "`enforce` (default); `complain` only logs violations; `disabled` unloads the profiles.",
  }),
  live: bool({
    optional: true,
    default: true,
    description:
      "False leaves the running kernel alone, for images and for a host that has AppArmor from its next boot on. Default true.",
  }),
  on_remove: onRemove,
};
