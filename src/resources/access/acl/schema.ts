/**
 * @module Settings of `conn3x_acl`.
 */
import { absolutePath, bool, onRemove, presence, string, stringMap } from "../../framework/index.ts";
import { formatEntry, normalisePermissions, parseEntry } from "./entry.ts";

function validateEntry(text: string): string | undefined {
  const entry = parseEntry(text);
  if (entry === undefined)
    return 'must be "user:NAME" or "group:NAME" without permissions, optionally prefixed with "default:" for an entry that new files inherit';
  // setfacl reads a leading zero as octal and truncates an ID to 32 bits, so another account would receive the entry.
  if (/^\d+$/.test(entry.name) && (/^0\d/.test(entry.name) || Number(entry.name) >= 2 ** 32 - 1))
    return "must use an ID below 4294967295 without leading zeros";
  return entry.name === "" && !entry.isDefault
    ? "must name a user or group, because the file's mode sets the permissions of the owner, the owning group and others"
    : undefined;
}

const toLongForm = (text: string): string => {
  const entry = parseEntry(text);
  return entry ? formatEntry(entry) : text;
};

export type AclSettings = typeof aclSettings;

export const aclSettings = {
  path: absolutePath({ amends: "permissions" }),
  entry: string({
    required: true,
    identity: true,
    description:
      "The user or group that the entry applies to, such as `user:alice` or `group:2000`. The prefix `default:` selects a default entry, which new files in a directory inherit. A default entry can also be `user`, `group` or `other` without a name.",
    check: validateEntry,
    equivalent: (a, b) => toLongForm(a) === toLongForm(b),
  }),
  permissions: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The permissions to grant, as a combination of `r`, `w` and `x`, or `-` for no access. `X` grants `x` only on directories and on files that are already executable. A permission that the ACL mask blocks is reported as drift. Required unless `state` is `absent`.",
    check: (text) =>
      /^[rwxX-]{1,3}$/.test(text)
        ? undefined
        : 'must consist of the letters r, w, x and X, such as "rw" or "r-x"',
    equivalent: (a, b) => normalisePermissions(a) === normalisePermissions(b),
  }),
  recurse: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      "Whether to also apply the entry to all files and directories under `path`. Conn3x does not follow symbolic links or cross into other file systems. Defaults to `false`.",
  }),
  triggers: stringMap({
    optional: true,
    description:
      "Values that apply the entry again when they change. Reference the `revision` of each step that adds files under `path`, such as `{ site = step.site.revision }`. The new files then receive the entry in the same run.",
  }),
  state: { ...presence("the entry is removed."), inheritsHostValue: true } as const,
  on_remove: onRemove,
};
