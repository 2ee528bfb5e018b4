/** @module Settings that are shared by the resource types that edit part of a file, such as `line` and `block`. */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import { type AttributeSchema, bool, oneOf, type Show, string } from "../../../values/schema/schema.ts";
import { backup, follow, unsafeWrite, validate, validatedSource } from "../paths/file-write-settings.ts";
import { newPrivateFile } from "../paths/new-private-file.ts";
import { fileMode, group, normalizeSlashes, owner } from "../paths/settings.ts";
import { checkRegexp } from "../regexp.ts";
import { hasLineBreak } from "../setting-checks.ts";
import { errorAt } from "../setting-diagnostics.ts";
import { presence } from "../settings.ts";

/**
 * Declares the `state` setting (`present` or `absent`) for part of a file. If drift in `state` is ignored, `apply`
 * receives the current value from the host.
 */
export const partPresence = (absent?: string) => ({ ...presence(absent), inheritsHostValue: true }) as const;

export const writeSettings = {
  follow: follow("the link's target is read and edited, and the link is kept. If false, a link is an error."),
  validate,
  backup,
  unsafe_write: unsafeWrite,
};

/** The write settings of a kind that edits part of a file. The rest of that file may contain secrets. */
export const editWriteSettings = {
  ...writeSettings,
  validate: { ...validate, hostPath: validatedSource("path") },
  hide_validation_output: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to mask the parts of the file that the output of `validate` quotes, because they may be secret. Defaults to `true` if another step of the same circuit may write a secret into the file, and otherwise to `false`. A step that has a secret of its own always masks them.",
  }),
};

const newFileSetting = ({ check }: AttributeSchema, description: string) =>
  string({ optional: true, hostEffect: false, description, ...(check && { check }) });

/** The role of the `create` setting. A secret makes the new file private by default. */
export const createdFileRole = newPrivateFile("path", "create_owner", (settings) => {
  const hasSecret = Object.entries(settings).some(
    ([name, value]) => name.startsWith("secret_") && value !== null,
  );
  return settings.create === true && (settings.create_mode ?? (hasSecret && "0600"));
});

export const createSettings = {
  create: bool({
    hostPath: createdFileRole,
    optional: true,
    hostEffect: false,
    description:
      "Whether to create the file and its parent directories if the file is missing. When the step is removed, a file created this way is deleted unless it has other content. Defaults to `false`, which makes a missing file an error.",
  }),
  create_mode: newFileSetting(
    fileMode("0644"),
    "The permissions of a newly created file, in octal or as a symbolic mode such as `u=rw,g=r,o=`. Defaults to `0644`, or to `0600` if the step writes a secret.",
  ),
  create_owner: newFileSetting(owner, "The owner of a newly created file. Defaults to the effective user."),
  create_group: newFileSetting(
    group,
    "The group of a newly created file. Defaults to the effective user's group.",
  ),
};

const anchor = (word: "EOF" | "BOF", description: string) =>
  string({
    optional: true,
    hostEffect: false,
    oneOf: "anchor",
    description,
    check: (regexp: string, show: Show) => (regexp === word ? undefined : checkRegexp(regexp, show)),
  });

export const anchorSettings = (noun: "line" | "block") => ({
  insert_after: anchor(
    "EOF",
    `A regular expression that positions a new ${noun} after the last matching line, or after the END marker if that line is in a marked block. If no line matches, the ${noun} is added at the end of the file with a warning. \`EOF\` (the default) means the end of the file.`,
  ),
  insert_before: anchor(
    "BOF",
    `A regular expression that positions a new ${noun} before the first matching line, or before the BEGIN marker if that line is in a marked block. If no line matches, the ${noun} is added at the end of the file with a warning. \`BOF\` means the beginning of the file.`,
  ),
  insert_match: oneOf(["first", "last"], {
    optional: true,
    hostEffect: false,
    description:
      "The match of `insert_after` or `insert_before` to use if several lines match: `first` or `last`. Defaults to `last` for `insert_after`, and to `first` for `insert_before`.",
  }),
});

/**
 * Validates the name of an entry in a file. An empty name, surrounding white space or a line break would prevent the
 * entry from being found again.
 */
export const checkEntryName = (name: string): string | undefined =>
  name === "" || name !== name.trim() || hasLineBreak(name)
    ? "must be a single non-empty line without leading or trailing white space"
    : undefined;

/** Matches the usual paths of the option files of MySQL and MariaDB. */
export const mysqlFiles = /\/(?:mysql|my\.cnf\.d)\/.*\.cnf$|[/.]my\.cnf$/;

/**
 * Programs with a fixed line buffer, which misread the rest of an overlong line as a new line. Their limits are 4094,
 * 1023 and 511 bytes. `maxBytes` is slightly lower to allow for existing white space on the line.
 */
const readers = [
  { name: "MySQL and MariaDB", files: mysqlFiles, maxBytes: 4000 },
  { name: "The shadow utilities", files: /\/etc\/(?:login\.defs|default\/useradd)$/, maxBytes: 900 },
  { name: "PAM sessions", files: /\/etc\/security\/limits\.(?:conf$|d\/)/, maxBytes: 900 },
  { name: "The musl C library", files: /\/etc\/hosts$/, maxBytes: 500 },
];

/** Returns an error if `line` is too long for the program that reads the file, such as MySQL. */
export function checkLineLength(
  { path, state }: { readonly path: MaybeUnknown<string>; readonly state: MaybeUnknown<string> },
  attribute: string,
  line: string,
): readonly Diagnostic[] {
  if (typeof path !== "string" || state === "absent") return [];
  const reader = readers.find(({ files }) => files.test(normalizeSlashes(path)));
  if (reader === undefined || Buffer.byteLength(line) <= reader.maxBytes) return [];
  const detail = `${reader.name} would split this line because of its length, and would parse the remainder as a separate setting. Shorten the line to at most ${reader.maxBytes} bytes.`;
  return [errorAt(attribute, "line-too-long", "Line is too long", detail)];
}
