/** @module Settings of `conn3x_limits`, based on limits.conf(5). */

import {
  hasLineBreak,
  onRemove,
  renderedText,
  type Show,
  string,
  stringMap,
  suggestOrListChoices,
} from "../../framework/index.ts";

export const limitsPath = (name: string): string => `/etc/security/limits.d/${name}.conf`;

/** The settings from which the content of the limits file is rendered. */
export const renderedFrom = ["domain", "soft", "hard"] as const;

const limitItems =
  "as core cpu data fsize locks maxlogins maxsyslogins memlock msgqueue nice nofile nonewprivs nproc priority rss rtprio rttime sigpending stack".split(
    " ",
  );

function checkLimit(item: string, value: string, show: Show): string | undefined {
  if (!limitItems.includes(item))
    return `must use item names from limits.conf(5) as keys${show(`, not "${item}". ${suggestOrListChoices(item, limitItems).replace(/\.$/, "")}`)}`;
  const found = show(`, not ${item} = "${value}"`);
  if (item === "nice" || item === "priority")
    return /^(-?1?\d|-20)$/.test(value)
      ? undefined
      : `must use values from -20 to 19 for scheduling priorities${found}`;
  if (item === "nonewprivs")
    return /^[01]$/.test(value) ? undefined : `must set the nonewprivs item to 0 or 1${found}`;
  return /^(\d+|-1|unlimited|infinity)$/.test(value)
    ? undefined
    : `must have values that are either "unlimited" or whole numbers without a unit${found}`;
}

/**
 * The maximum length of the `domain` setting (the user or group in a limits.conf rule). pam_limits reads 1023 bytes at
 * a time and would treat the rest of a longer line as a separate rule.
 */
const maxDomainBytes = 512;

function checkDomain(domain: string): string | undefined {
  if (Buffer.byteLength(domain) > maxDomainBytes) return `must not be longer than ${maxDomainBytes} bytes`;
  return /^[^\s#]+$/.test(domain) && !hasLineBreak(domain)
    ? undefined
    : "must be a user name, @group, an ID range or *, and must not contain whitespace";
}

const limitsSetting = (description: string) =>
  stringMap({
    optional: true,
    description,
    check: (all, show) =>
      Object.entries(all)
        .map(([item, value]) => checkLimit(item, value, show))
        .find(Boolean),
  });

export type LimitsSettings = typeof limitsSettings;

export const limitsSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the file, without the `.conf` extension. Files are read in alphabetical order, and later files take precedence.",
    check: (name) =>
      /^\w[\w.-]*$/.test(name) && !name.endsWith(".conf")
        ? undefined
        : "must consist of letters, digits, dots and hyphens, and must not end in .conf",
  }),
  domain: string({
    required: true,
    description:
      "The users that the limits apply to: a user name, `@group`, an ID range such as `1000:`, or `*`. On Debian and Ubuntu, limits apply to root only if the domain is `root`.",
    check: checkDomain,
  }),
  soft: limitsSetting(
    "The soft limits, keyed by item, such as `{ nofile = 4096 }`. These limits are in effect when a session starts. Sizes are in KiB and `cpu` is in minutes. Use `unlimited` to remove a limit.",
  ),
  hard: limitsSetting(
    "The hard limits, in the same format as `soft`. A user can raise a soft limit up to its hard limit.",
  ),
  rendered: renderedText(renderedFrom),
  on_remove: onRemove,
};
