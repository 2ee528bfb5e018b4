/**
 * @module Settings of `conn3x_kernel_module`.
 */
import {
  entries,
  liveSetting,
  matching,
  oneOf,
  onRemove,
  recordedIdentity,
  string,
  stringMap,
} from "../../framework/index.ts";

export type KernelModuleSettings = typeof moduleSettings;

export const moduleSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the module, such as `br_netfilter`. Use the name that `lsmod` shows, or the module's file name without its extension.",
    check: matching(/^\w[\w-]*$/, 'the name of a module such as "br_netfilter"'),
  }),
  state: oneOf(["loaded", "blocked", "on_demand"], {
    optional: true,
    observed: true,
    default: "loaded",
    description:
      "The desired state of the module. `loaded` loads it, `blocked` unloads it and prevents `modprobe` from loading it, and `on_demand` manages only its options. Defaults to `loaded`.",
  }),
  options: stringMap({
    optional: true,
    observed: true,
    default: {},
    description:
      "The parameters of the module. If the module is loaded, changes take effect immediately where the kernel allows it. A warning lists the parameters that require the module to be reloaded.",
    check: entries(
      matching(/^\w[\w.-]*$/, "the name of a parameter"),
      matching(/^[^"\\\n$`]+$/, "one line without double quotes, backticks, dollar signs or backslashes"),
    ),
  }),
  live: liveSetting(
    "Whether to apply changes to the running kernel. If false, Conn3x only writes the configuration files, which is useful if the module is in use until the next boot.",
  ),
  effective: stringMap({
    ...recordedIdentity,
    internal: true,
    reveals: ["options"],
    concealed: true,
    description:
      "The values that the kernel reported after `options` was applied. A value differs from `options` if the module rounds it or must be reloaded. This difference is not treated as drift. Parameters that the module does not publish in `/sys/module` are missing, and their drift cannot be detected.",
  }),
  on_remove: onRemove,
};
