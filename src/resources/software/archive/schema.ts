/**
 * @module Settings of `conn3x_archive`.
 */

import {
  absolutePath,
  bool,
  driftList,
  each,
  hostPath,
  matching,
  number,
  onRemove,
  stepTriggers,
  string,
  stringList,
  wholeNumber,
} from "../../framework/index.ts";
import { checkUrl, fetchSettings } from "../download/fetch.ts";

export const sources = ["url", "source", "host_source"] as const;

/** The settings that decide what is unpacked. */
export const contentSettings = [
  ...sources,
  "checksum",
  "checksum_url",
  "triggers",
  "strip",
  "include",
  "exclude",
  "owner",
  "group",
] as const;

/** They count through `fingerprint`: another mirror of the same archive changes nothing. */
const content = { optional: true, hostEffect: false, inheritsHostValue: true } as const;

const patterns = each(
  matching(/^(?!\.?\/).*[^/\n]$/, 'a relative pattern such as "doc" or "*.md", without a slash at its end'),
);
const principal = matching(/^[^:\n]+$/, "a name or a number");

export const archiveSettings = {
  path: {
    ...absolutePath(() => ({ what: "directory", followsLinks: true, fills: true })),
    description:
      "Absolute path of the directory to unpack into, created if need be. Directories that exist keep their owner and mode.",
  },
  name: string({
    optional: true,
    identity: true,
    description:
      "Tells apart archives that are unpacked into the same directory: each needs a name of its own.",
    check: matching(/^[\w.-]+$/, "letters, digits, dots, dashes and underscores"),
  }),
  url: string({
    ...content,
    oneOf: "source",
    description:
      "Where the host downloads the archive. Exactly one of `url`, `source` and `host_source` is needed.",
    check: checkUrl,
  }),
  source: string({
    ...content,
    oneOf: "source",
    localFile: true,
    description: "Path of the archive on the controller. It is sent only when something is to be unpacked.",
    check: matching(/./, "the path of a file"),
  }),
  host_source: string({
    ...content,
    oneOf: "source",
    description:
      "Path of the archive on the host. If an earlier step writes it, set `checksum = step.NAME.sha256`, so that a new one is unpacked in the same run. Without `checksum`, the step refuses a file that anyone but root and the effective user can modify.",
    check: hostPath,
  }),
  ...fetchSettings,
  checksum: { ...fetchSettings.checksum, inheritsHostValue: true } as const,
  checksum_url: { ...fetchSettings.checksum_url, inheritsHostValue: true } as const,
  triggers: { ...stepTriggers, ...content },
  strip: number({
    ...content,
    description:
      "Leading directories to drop: with 1, `app-1.2/bin` becomes `bin`. The archive must have exactly one directory at each of these levels. Default 0.",
    check: wholeNumber(0),
  }),
  include: stringList({
    ...content,
    description:
      "Shell patterns of the only paths to unpack, after `strip`. `*` matches slashes, too; a directory stands for all in it. A pattern that matches nothing is an error.",
    check: patterns,
  }),
  exclude: stringList({
    ...content,
    description:
      "Patterns of paths to leave out, such as files that other steps write. A new pattern removes the unpacked files that it matches, unless their size or time has changed on the host.",
    check: patterns,
  }),
  owner: string({
    ...content,
    description:
      "Owner of what is unpacked, and of `path` if it is created. Default: the acting user, never the owner that the archive names.",
    check: principal,
  }),
  group: string({ ...content, description: "Group, as with `owner`.", check: principal }),
  allow_external_links: bool({
    optional: true,
    hostEffect: false,
    description:
      "Accepts symbolic links that are absolute or lead out of `path`. Default false: they are refused where they would belong to root or the acting user, whose links later steps follow.",
  }),
  source_sha256: string({
    computed: true,
    hostEffect: false,
    reveals: ["source"],
    description: "SHA-256 of `source`; null without one.",
  }),
  fingerprint: string({
    computed: true,
    observed: true,
    follows: contentSettings,
    description:
      "A hash of the settings that decide what is unpacked; `incomplete` after an interrupted apply.",
  }),
  differing: driftList(sources, "Unpacked files that were changed or removed on the host."),
  on_remove: onRemove,
};

export type ArchiveSettings = typeof archiveSettings;
