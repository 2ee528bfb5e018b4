/**
 * @module Settings of `conn3x_link`.
 */
import { absolutePath, bool, oneOf, onRemove, string, unexpandedHome } from "../../framework/index.ts";

export type LinkSettings = typeof linkSettings;

export const linkSettings = {
  path: absolutePath<"kind" | "target">((known) => {
    const kind = known("kind");
    if (kind === undefined) return undefined;
    if (kind === "hard") return { what: "file", followsLinks: false };
    const target = known("target");
    return { what: "link", followsLinks: false, ...(typeof target === "string" && { leadsTo: target }) };
  }),
  target: string({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "Target as written into the link: an absolute path, or one relative to the link's directory. For a hard link the absolute path of the file, on the same file system.",
    check: (target, show) => {
      if (target === "") return "must not be empty";
      const advice = unexpandedHome(target, show);
      if (advice !== undefined) return `would lead nowhere: ${advice}. Put "./" before a file of that name`;
      return /[\n\0]/.test(target) ? "must be in one line" : undefined;
    },
  }),
  kind: oneOf(["symbolic", "hard"], {
    default: "symbolic",
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "`symbolic` (default), or `hard`: another name of the target's file. A hard link is renewed when the target was replaced by a new file, as `file` and editors do: put its step after the one that writes the file. Hard links cannot be imported.",
  }),
  force: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a file or an empty directory in its place is removed. Default false: that is an error. Another link is always replaced.",
  }),
  on_remove: onRemove,
};
