/** @module Declares the settings of `conn3x_archive`. */

import {
  absolutePath,
  bool,
  driftList,
  each,
  hostPath,
  laterEdits,
  matching,
  number,
  onRemove,
  stepTriggers,
  string,
  stringList,
  wholeNumber,
} from "../../framework/index.ts";
import { checkUrl, fetchSettings } from "../download/fetch.ts";

/** The mutually exclusive settings that specify the location of the archive. */
export const sourceSettings = ["url", "source", "host_source"] as const;

/** The settings that determine which files are extracted and who owns them. */
export const contentSettings = [
  ...sourceSettings,
  "checksum",
  "checksum_url",
  "triggers",
  "strip",
  "include",
  "exclude",
  "owner",
  "group",
] as const;

/**
 * Schema flags shared by settings such as `url` and `strip`. Changing one of them extracts the archive again only if
 * the computed `fingerprint` attribute changes too. For example, switching to a mirror with the same checksum has no
 * effect.
 */
const contentFlags = { optional: true, hostEffect: false, inheritsHostValue: true } as const;

const checkPatterns = each(
  matching(/^(?!\.?\/).*[^/\n]$/, 'a relative pattern without a trailing slash, such as "doc" or "*.md"'),
);
const checkOwnerName = matching(/^[^:\n]+$/, "a name or a numeric ID");

export const archiveSettings = {
  path: {
    ...absolutePath({ fills: true, delivers: sourceSettings }),
    description:
      "The absolute path of the directory to extract into. It is created if it does not exist. By default, existing directories keep their owner and mode.",
  },
  name: string({
    optional: true,
    identity: true,
    description:
      "A name that distinguishes archives that are extracted into the same directory. Each of those archives needs a unique name.",
    check: matching(/^[\w.-]+$/, "a name that contains only letters, digits, dots, dashes and underscores"),
  }),
  url: string({
    ...contentFlags,
    oneOf: "source",
    description:
      "The URL from which the host downloads the archive. Exactly one of `url`, `source` and `host_source` is required.",
    check: checkUrl,
  }),
  source: string({
    ...contentFlags,
    oneOf: "source",
    localFile: true,
    description:
      "The path of the archive on the controller. A literal relative path starts in its module's directory, and a computed one in the root module's. The file is uploaded only when it has to be extracted.",
    check: matching(/./, "the path of a file"),
  }),
  host_source: string({
    // A checksum is verified on a private copy.
    hostPath: { role: "read", select: (path: string, { checksum }) => (checksum === null ? [path] : []) },
    ...contentFlags,
    oneOf: "source",
    description:
      "The path of the archive on the host. If an earlier step writes the file, set `checksum = step.NAME.sha256` so that a new version is extracted in the same run. Without `checksum`, the step rejects a file that an untrusted user can modify.",
    check: hostPath,
  }),
  ...fetchSettings,
  checksum: { ...fetchSettings.checksum, inheritsHostValue: true } as const,
  checksum_url: { ...fetchSettings.checksum_url, inheritsHostValue: true } as const,
  triggers: { ...stepTriggers, ...contentFlags },
  strip: number({
    ...contentFlags,
    description:
      "The number of leading directories to remove from each path. With 1, `app-1.2/bin` becomes `bin`. The archive must contain exactly one directory at each of these levels. Defaults to 0.",
    check: wholeNumber(0),
  }),
  include: stringList({
    ...contentFlags,
    description:
      "Shell patterns that select the paths to extract. They are matched after `strip` is applied. `*` also matches slashes, and a matching directory is extracted with all of its contents. A pattern that matches no path is an error.",
    check: checkPatterns,
  }),
  exclude: stringList({
    ...contentFlags,
    description:
      "Shell patterns for paths to skip, such as files that other steps manage. If you add a pattern later, matching files that were already extracted are deleted, unless their size or modification time has changed on the host.",
    check: checkPatterns,
  }),
  owner: string({
    ...contentFlags,
    description:
      "The owner of the extracted files, and of `path` if the step creates it. Defaults to the effective user, except that a `path` created inside a user's directory belongs to that user. The owners recorded in the archive are never used.",
    check: checkOwnerName,
  }),
  group: string({
    ...contentFlags,
    description: "The group of the extracted files, and of `path` if the step creates it.",
    check: checkOwnerName,
  }),
  chown_existing: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether an extraction also applies `owner` and `group` to existing directories that the archive contains. Defaults to `false`.",
  }),
  allow_external_links: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to allow symbolic links that are absolute or point outside `path`. Later steps follow links that are owned by root, the login or the effective user, so such a link could redirect those steps to other files. Defaults to `false`, which rejects the external links of these users.",
  }),
  source_sha256: string({
    computed: true,
    hostEffect: false,
    reveals: ["source"],
    description: "The SHA-256 checksum of `source`, or null if `source` is not set.",
  }),
  fingerprint: string({
    computed: true,
    observed: true,
    follows: contentSettings,
    concealed: true,
    description:
      "A hash of the settings that determine which files are extracted. The value is `incomplete` after an interrupted apply.",
  }),
  differing: driftList(sourceSettings, "The extracted files that have been modified or removed on the host."),
  later_edits: laterEdits,
  on_remove: onRemove,
};

export type ArchiveSettings = typeof archiveSettings;
