/**
 * @module Settings of `conn3x_limits`, after limits.conf(5).
 */

import {
  hasLineBreak,
  onRemove,
  renderedText,
  type Show,
  string,
  stringMap,
  suggestion,
} from "../../framework/index.ts";

export const limitsPath = (name: string): string => `/etc/security/limits.d/${name}.conf`;

export const renderedFrom = ["domain", "soft", "hard"] as const;

const items =
  "as core cpu data fsize locks maxlogins maxsyslogins memlock msgqueue nice nofile nonewprivs nproc priority rss rtprio rttime sigpending stack".split(
    " ",
  );

function badLimit(item: string, value: string, show: Show): string | undefined {
  if (!items.includes(item))
    return `must have items of limits.conf(5) as keys${show(`, not "${item}". ${suggestion(item, items).replace(/\.$/, "")}`)}`;
  const found = show(`, not ${item} = "${value}"`);
  if (item === "nice" || item === "priority")
    return /^(-?1?\d|-20)$/.test(value) ? undefined : `must have scheduling values from -20 to 19${found}`;
  if (item === "nonewprivs") return /^[01]$/.test(value) ? undefined : `must have 0 or 1 for a flag${found}`;
  return /^(\d+|-1|unlimited|infinity)$/.test(value)
    ? undefined
    : `must have whole numbers without a unit, or "unlimited"${found}`;
}

/** pam_limits reads 1023 bytes at a time, and treats the rest of a longer line as a rule for another domain. */
const maxDomainBytes = 512;

function badDomain(domain: string): string | undefined {
  if (Buffer.byteLength(domain) > maxDomainBytes) return `must not be longer than ${maxDomainBytes} bytes`;
  return /^[^\s#]+$/.test(domain) && !hasLineBreak(domain)
    ? undefined
    : "must be a user, @group, a range of ids or *, without white space";
}

const limits = (description: string) =>
  stringMap({
    optional: true,
    description,
    check: (all, show) =>
      Object.entries(all)
        .map(([item, value]) => badLimit(item, value, show))
        .find(Boolean),
  });

export type LimitsSettings = typeof limitsSettings;

export const limitsSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "Name of the file, without `.conf`. Files are read in the order of their names, and later ones win.",
    check: (name) =>
      /^\w[\w.-]*$/.test(name) && !name.endsWith(".conf")
        ? undefined
        : "must be letters, digits, dots and hyphens, without the ending .conf",
  }),
  domain: string({
    required: true,
    description:
      "Whose limits: a user, `@group`, a range such as `1000:`, or `*`. On Debian and Ubuntu only `root` itself covers root.",
    check: badDomain,
  }),
  soft: limits(
    "The limits in effect, by item: `{ nofile = 4096 }`. Sizes are in KiB, `cpu` in minutes; `unlimited` lifts one.",
  ),
  hard: limits("How far the user can raise them, in the same form."),
  rendered: renderedText(renderedFrom),
  on_remove: onRemove,
};
