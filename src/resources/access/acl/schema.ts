/**
 * @module Settings of `conn3x_acl`.
 */
import { absolutePath, bool, onRemove, presence, string, stringMap } from "../../framework/index.ts";
import { entryText, parseEntry, permissionsText } from "./entry.ts";

function badEntry(text: string): string | undefined {
  const entry = parseEntry(text);
  if (entry === undefined)
    return 'must be "user:NAME" or "group:NAME", after "default:" for what new files inherit, and without permissions';
  return entry.name === "" && !entry.isDefault
    ? "must name a user or group: the owner's, the group's and others' permissions are the file's mode"
    : undefined;
}

const longForm = (text: string): string => {
  const entry = parseEntry(text);
  return entry ? entryText(entry) : text;
};

export type AclSettings = typeof aclSettings;

export const aclSettings = {
  path: absolutePath(() => ({ what: "nothing", followsLinks: true })),
  entry: string({
    required: true,
    identity: true,
    description:
      "Whom it is for: `user:alice`, `group:2000`. After `default:` it is what new files in a directory inherit; there `user`, `group` and `other` without a name are possible too.",
    check: badEntry,
    equivalent: (a, b) => longForm(a) === longForm(b),
  }),
  permissions: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "Of `r`, `w` and `x`; `-` for none. `X` is `x` for directories and for files that somebody may execute. What the mask takes away counts as drift. Needed unless `state` is `absent`.",
    check: (text) => (/^[rwxX-]{1,3}$/.test(text) ? undefined : 'must be letters such as "rw" or "r-x"'),
    equivalent: (a, b) => permissionsText(a) === permissionsText(b),
  }),
  recurse: bool({
    optional: true,
    observed: true,
    default: false,
    description:
      "Whether all files and directories below have it too. Links are not followed, and other file systems are not entered. Default false.",
  }),
  triggers: stringMap({
    optional: true,
    description:
      "Revisions of the steps that add files there: `{ site = step.site.revision }`. With them new files get the entry in the same run; without, in the next.",
  }),
  state: { ...presence("the entry is removed."), inheritsHostValue: true } as const,
  on_remove: onRemove,
};
