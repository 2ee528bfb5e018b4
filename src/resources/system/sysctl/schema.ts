/**
 * @module Settings of `conn3x_sysctl`.
 */

import { bool, definite, matching, onRemove, type Planned, string } from "../../framework/index.ts";
import { dottedName, normalValue } from "./syntax.ts";

const defaultFile = "zz-conn3x.conf";

/** Returns the path of the file that holds the parameter. The default file stands in for one that is not known yet. */
export const configPath = ({ file }: Pick<Planned<SysctlSettings>, "file">): string =>
  `/etc/sysctl.d/${definite(file) ?? defaultFile}`;

const parameterName = matching(
  /^\w+(?:[./][\w@+-]+)+$/,
  'the name of a kernel parameter such as "vm.swappiness"',
);

export type SysctlSettings = typeof sysctlSettings;

export const sysctlSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name of the parameter: `vm.swappiness`, or with slashes `net/ipv4/conf/eth0.2/rp_filter`.",
    check: parameterName,
    equivalent: (a, b) => dottedName(a) === dottedName(b),
  }),
  value: string({
    required: true,
    observed: true,
    description: "Its value. Any run of white space counts as one separator.",
    check: (value, show) =>
      /^(?:true|false)$/.test(value)
        ? "must be 1 or 0: the kernel knows no booleans"
        : // BusyBox's sysctl joins a line that ends with a backslash to the next one.
          matching(/^.*(?<!\\\s*)$/, "one line that does not end with a backslash")(value, show),
    equivalent: (a, b) => normalValue(a) === normalValue(b),
  }),
  file: string({
    optional: true,
    identity: true,
    default: defaultFile,
    description: `Name of the file in \`/etc/sysctl.d\` that holds the line. Default \`${defaultFile}\`, which is read after numbered files.`,
    check: matching(/^\w[\w.+-]*\.conf$/, 'a file name that ends with ".conf", without a directory'),
  }),
  live: bool({
    optional: true,
    default: true,
    description:
      "False only writes the file, for images and for parameters that must wait for a boot. Default true.",
  }),
  ignore_missing: bool({
    optional: true,
    default: false,
    description:
      "Whether a parameter that this kernel does not have is only written to the file. Default false: that is an error.",
  }),
  effective: string({
    computed: true,
    reveals: ["value"],
    description:
      "What the kernel made of `value` when it was set. It differs where the kernel rounds, which is no drift.",
  }),
  on_remove: onRemove,
};
