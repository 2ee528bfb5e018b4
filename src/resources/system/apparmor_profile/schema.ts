/**
 * @module Settings of `conn3x_apparmor_profile`.
 */
import { bool, liveSetting, matching, oneOf, onRemove, string } from "../../framework/index.ts";

export type ApparmorProfileSettings = typeof profileSettings;

export const profileSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the policy file in `/etc/apparmor.d`, such as `usr.sbin.nginx`.",
    check: matching(/^\w[\w.+-]*$/, 'a file name such as "usr.sbin.nginx"'),
  }),
  content: string({
    optional: true,
    observed: true,
    description:
      "The content of the policy file. It is validated with `apparmor_parser` before it is written. If unset, the file must already exist, and Conn3x never changes or removes it.",
  }),
  mode: oneOf(["enforce", "complain", "disabled"], {
    optional: true,
    observed: true,
    default: "enforce",
    description:
      "The mode of the profiles. `enforce` blocks violations, `complain` only logs them, and `disabled` unloads the profiles. Defaults to `enforce`.",
  }),
  live: liveSetting(
    "Whether to apply changes to the running kernel. Set it to `false` if AppArmor will only be enabled at the next boot.",
  ),
  replaced: bool({
    computed: true,
    observed: true,
    description:
      "True if an enforced profile in the kernel was loaded from another policy, and null otherwise. The next apply loads the policy file again. The check requires the cache of `apparmor_parser`, and a kernel that exports its binary policies.",
  }),
  on_remove: onRemove,
};
