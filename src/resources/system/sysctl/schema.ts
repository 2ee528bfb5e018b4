/**
 * @module Settings of `conn3x_sysctl`.
 */

import {
  allOf,
  bool,
  checkAbsolutePath,
  definiteValue,
  liveSetting,
  matching,
  onRemove,
  type Planned,
  string,
} from "../../framework/index.ts";
import { dottedName, normalizeValue } from "./syntax.ts";

const defaultFile = "zz-conn3x.conf";

/** Returns the path of the file that stores the parameter. The default file is used while `file` is unknown. */
export const configPath = ({ file, path }: Pick<Planned<SysctlSettings>, "file" | "path">): string =>
  definiteValue(path) ?? `/etc/sysctl.d/${definiteValue(file) ?? defaultFile}`;

const parameterName = matching(
  /^\w+(?:[./][\w@+-]+)+$/,
  'the name of a kernel parameter such as "vm.swappiness"',
);

export type SysctlSettings = typeof sysctlSettings;

export const sysctlSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the kernel parameter, such as `vm.swappiness`. You can also use slashes as separators, as in `net/ipv4/conf/eth0.2/rp_filter`.",
    check: parameterName,
    equivalent: (a, b) => dottedName(a) === dottedName(b),
  }),
  value: string({
    required: true,
    observed: true,
    description: "The value of the parameter. Consecutive whitespace characters count as a single separator.",
    check: (value, show) =>
      /^(?:true|false)$/.test(value)
        ? "must be 1 or 0, because the kernel does not accept boolean keywords"
        : // BusyBox's sysctl joins a line that ends with a backslash to the next one.
          matching(/^.*(?<!\\\s*)$/, "one line that does not end with a backslash")(value, show),
    equivalent: (a, b) => normalizeValue(a) === normalizeValue(b),
  }),
  file: string({
    optional: true,
    identity: true,
    oneOf: "file",
    default: defaultFile,
    description: `The name of the file in \`/etc/sysctl.d\` that stores the parameter. Defaults to \`${defaultFile}\`, which is read after files with a numeric prefix.`,
    check: matching(/^\w[\w.+-]*\.conf$/, 'a file name that ends with ".conf", without a directory'),
  }),
  path: string({
    // The file is in a directory of the system, and `occupies.paths` lists it.
    hostPath: false,
    optional: true,
    identity: true,
    oneOf: "file",
    description:
      "The full path of the file, instead of `file`. Use it for `/etc/sysctl.conf`, which is Ansible's default.",
    check: allOf(
      checkAbsolutePath,
      matching(
        /^\/etc\/sysctl(?:\.d\/\w[\w.+-]*)?\.conf$/,
        '"/etc/sysctl.conf", or the path of a ".conf" file in /etc/sysctl.d',
      ),
    ),
  }),
  live: liveSetting(
    "Whether to set the parameter in the running kernel. If false, Conn3x only writes the file, which is useful if the change must wait for a reboot.",
  ),
  ignore_missing: bool({
    optional: true,
    default: false,
    description:
      "Whether to accept a parameter that the running kernel does not support, and only write it to the file. Defaults to `false`, which makes it an error.",
  }),
  effective: string({
    computed: true,
    internal: true,
    reveals: ["value"],
    concealed: true,
    description:
      "The value that the kernel reported after `value` was set. It differs from `value` if the kernel rounds the number. This difference is not treated as drift.",
  }),
  on_remove: onRemove,
};
