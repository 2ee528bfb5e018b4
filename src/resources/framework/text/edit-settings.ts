/**
 * @module Settings that the kinds share which edit a part of a file.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { MaybeUnknown } from "../../../values/plain.ts";
import { type AttributeSchema, bool, type Show, string } from "../../../values/schema/schema.ts";
import { hasLineBreak } from "../checks.ts";
import { obstacle } from "../obstacles.ts";
import { fileMode, group, owner, simplePath } from "../paths/settings.ts";
import { backup, follow, unsafeWrite, validate } from "../paths/writing.ts";
import { badRegexp } from "../regexp.ts";
import { presence } from "../settings.ts";

/** Declares `state` for a part of a file. If it is externally managed, an apply gets the host's value. */
export const partPresence = (absent?: string) => ({ ...presence(absent), inheritsHostValue: true }) as const;

export const writeSettings = {
  follow: follow("its target is then read and edited, and the link stays. False: a link is an error."),
  validate,
  backup,
  unsafe_write: unsafeWrite,
};

const ofNewFile = ({ check }: AttributeSchema, description: string) =>
  string({ optional: true, hostEffect: false, description, ...(check && { check }) });

export const createSettings = {
  create: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a missing file is created, with its directories; it is removed with the step if nothing else is in it. Default false: that is an error.",
  }),
  create_mode: ofNewFile(
    fileMode("0644"),
    "Permission bits of a file that is created, in octal. Default `0644`.",
  ),
  create_owner: ofNewFile(owner, "Owner of a file that is created. Default: the acting user."),
  create_group: ofNewFile(group, "Group of a file that is created. Default: that of the acting user."),
};

const anchor = (word: "EOF" | "BOF", description: string) =>
  string({
    optional: true,
    hostEffect: false,
    oneOf: "anchor",
    description,
    check: (regexp: string, show: Show) => (regexp === word ? undefined : badRegexp(regexp, show)),
  });

export const anchorSettings = (what: "line" | "block") => ({
  insert_after: anchor(
    "EOF",
    `A regular expression: a new ${what} is inserted after the last matching line, or, with a warning, at the end of the file if none matches. \`EOF\` (default): at the end.`,
  ),
  insert_before: anchor(
    "BOF",
    `A regular expression: a new ${what} is inserted before the first matching line, or, with a warning, at the end of the file if none matches. \`BOF\`: at the beginning.`,
  ),
});

/** A `check` of a name that has to be found again in a line of a file. */
export const badName = (name: string): string | undefined =>
  name === "" || name !== name.trim() || hasLineBreak(name)
    ? "must be one line that is not empty, without white space around it"
    : undefined;

/**
 * Programs that read lines into a fixed buffer, and treat the rest of a longer line as another line. They split after 4094 and
 * 1023 bytes. The limits leave room for the spacing that an edit keeps.
 */
const readers = [
  { name: "MySQL and MariaDB", files: /\/(?:mysql|my\.cnf\.d)\/.*\.cnf$|[/.]my\.cnf$/, maxBytes: 4000 },
  { name: "The shadow utilities", files: /\/etc\/(?:login\.defs|default\/useradd)$/, maxBytes: 900 },
  { name: "PAM sessions", files: /\/etc\/security\/limits\.(?:conf$|d\/)/, maxBytes: 900 },
];

/** Returns an error at `attribute` if the program that reads the step's file could split `line`. */
export function checkLineLength(
  { path, state }: { readonly path: MaybeUnknown<string>; readonly state: MaybeUnknown<string> },
  attribute: string,
  line: string,
): readonly Diagnostic[] {
  if (typeof path !== "string" || state === "absent") return [];
  const reader = readers.find(({ files }) => files.test(simplePath(path)));
  if (reader === undefined || Buffer.byteLength(line) <= reader.maxBytes) return [];
  const detail = `${reader.name} read the rest of a long line in this file as another setting. Shorten the line to at most ${reader.maxBytes} bytes.`;
  return [obstacle(attribute, "line-too-long", "Line is too long", detail)];
}
