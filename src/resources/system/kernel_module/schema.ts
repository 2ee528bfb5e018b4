/**
 * @module Settings of `conn3x_kernel_module`.
 */
import { bool, entries, matching, oneOf, onRemove, string, stringMap } from "../../framework/index.ts";

export type ModuleSettings = typeof moduleSettings;

export const moduleSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the module, as `lsmod` or its file has it: `br_netfilter`.",
    check: matching(/^\w[\w-]*$/, 'the name of a module such as "br_netfilter"'),
  }),
  state: oneOf(["loaded", "blocked", "on_demand"], {
    optional: true,
    observed: true,
    default: "loaded",
    description:
      "`loaded` (default); `blocked`: unloaded, and `modprobe` refuses it; `on_demand`: only its options are managed.",
  }),
  options: stringMap({
    optional: true,
    observed: true,
    default: {},
    description:
      "Its parameters. A loaded module gets changed ones at once where the kernel allows that; a warning names those that wait until it is loaded again.",
    check: entries(
      matching(/^\w[\w.-]*$/, "the name of a parameter"),
      matching(/^[^"\\\n$`]+$/, "one line without double quotes, backticks, dollar signs and backslashes"),
    ),
  }),
  live: bool({
    optional: true,
    default: true,
    description:
      "False only writes the files, for images and for a module that is in use until the next boot. Default true.",
  }),
  on_remove: onRemove,
};
