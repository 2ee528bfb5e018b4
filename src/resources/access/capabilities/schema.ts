/**
 * @module Settings of `conn3x_capabilities`.
 */
import {
  absolutePath,
  each,
  nearest,
  onRemove,
  type Show,
  sameSet,
  string,
  stringList,
} from "../../framework/index.ts";
import { capabilityNames, fullName, sortedFlags } from "./text.ts";

function badCapability(name: string, show: Show): string | undefined {
  if (capabilityNames.includes(fullName(name))) return undefined;
  if (/[=+]/.test(name)) return 'must be a name alone: "ep" goes into flags';
  const near = nearest(fullName(name), capabilityNames);
  return `is no capability${show(`: ${JSON.stringify(name)}${near ? `, which may mean "${near}"` : ""}`)}`;
}

export type CapabilitiesSettings = typeof capabilitiesSettings;

export const capabilitiesSettings = {
  path: absolutePath(() => ({ what: "nothing", followsLinks: true })),
  capabilities: stringList({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "All that the file has: `cap_net_bind_service`, or `NET_BIND_SERVICE`. An empty list takes all away.",
    check: each(badCapability),
    equivalent: (a, b) => sameSet(a.map(fullName), b.map(fullName)),
  }),
  flags: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "ep",
    description: "The sets that they are in: `e`ffective, `i`nheritable, `p`ermitted. Default `ep`.",
    check: (flags) =>
      /^[eip]+$/.test(flags) && /[ip]/.test(flags)
        ? undefined
        : 'must be letters of "eip", with "p" or "i" among them',
    equivalent: (a, b) => sortedFlags(a) === sortedFlags(b),
  }),
  on_remove: onRemove,
};
