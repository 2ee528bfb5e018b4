/**
 * @module The `conn3x_replace` step, which replaces every match of a regular expression in a file.
 *
 * It avoids these problems of Ansible's `replace` and Salt's `file.replace`:
 * - The file grows on every run because the pattern matches its own replacement.
 * - A misspelt pattern goes unnoticed.
 * - `\1` followed by a digit is read as a different group.
 * - `before` matches earlier in the file than `after`.
 * - Carriage returns are lost from lines that `.*` matches.
 *
 * See ansible/ansible#31354, #31891 and #82720.
 */

import {
  at,
  type CheckRequest,
  type Config,
  checkWrite,
  claimFilePart,
  compileRegexp,
  type Diagnostic,
  decodeForEditing,
  defineEditedFileQuery,
  defineStep,
  EditError,
  editBatch,
  errorDiagnostic,
  findUnknownBackreference,
  getFileText,
  importByRegexp,
  type Operation,
  type Planned,
  refuseEdit,
  refuseUnreadableFile,
  type TextFile,
  toWriteOptions,
  tryEdit,
  type WriteSettings,
  warningDiagnostic,
  writeText,
} from "../../framework/index.ts";
import { warnAboutRemovedLines } from "../line/edit-warnings.ts";
import {
  getKnownReplacement,
  type RegexReplacementSettings,
  replaceAll,
  replaceIdempotently,
} from "./edit.ts";
import { editSettings, type ReplaceSettings, replaceSettings } from "./schema.ts";

export const replaceKind = defineStep({
  name: "replace",
  description:
    "Replaces every match of a regular expression in a text file. The replacement must be idempotent, so the step fails if a second run would change the file again. Removing the step does not revert the file. The import ID is `PATH:REGEXP`.",
  example: String.raw`step "umask" {
  replace {
    path        = "/etc/login.defs"
    regexp      = "^(UMASK\\s+)022$"
    replacement = "\\g<1>027"
  }
}`,
  settings: replaceSettings,
  validate: ({ config }) => checkReferences(config),
  occupies: {
    id: { from: ["path", "regexp"], format: ({ settings }) => `${settings.path}:${settings.regexp}` },
    lock: ({ settings }) => settings.path,
    editedFile: ({ settings }) => settings.path,
    claims({ settings }) {
      const edit = getKnownReplacement(settings);
      return claimFilePart(
        settings,
        `matches:${String(settings.regexp)}`,
        edit && ((facts) => replaceInFile({ ...settings, ...edit }, facts)),
      );
    },
  },
  read: {
    query: defineEditedFileQuery(({ path, follow }: Planned<ReplaceSettings>) => [path, follow === true]),
    exists: ({ facts }) => facts.content !== undefined,
    values({ settings, facts }) {
      const edit = getKnownReplacement(settings);
      return { pending: edit === undefined ? 0 : replaceAll(getFileText(facts), edit).changes };
    },
    differences: {
      pending({ found: { pending } }) {
        if (pending === 0 || pending === null) return [];
        if (pending === 1)
          return [
            { text: "The file contains 1 match for the regular expression.", remedy: "It will be replaced." },
          ];
        const count = typeof pending === "number" ? `${pending} ` : "";
        return [
          {
            text: `The file contains ${count}matches for the regular expression.`,
            remedy: "They will be replaced.",
          },
        ];
      },
    },
    onFailure: (request) =>
      request.phase === "delete" ? [] : refuseUnreadableFile(request.settings.path, request),
  },
  plan: {
    modify({ diff }) {
      if (!diff.isIgnored("regexp") || editSettings.some((name) => diff.hasChange(name)))
        diff.setNew("pending", 0);
    },
    check: checkPlan,
    editedFiles: ({ settings, facts }) => ({ [settings.path]: facts }),
  },
  apply({ desired, facts, prior }) {
    const isExternallyManaged = desired.pending === null && (prior?.pending ?? 0) > 0;
    return isExternallyManaged && facts.content !== undefined ? [] : replaceInFile(desired, facts);
  },
  import: importByRegexp,
  display: { title: ({ settings }) => `in ${settings.path}` },
  execution: { batch: editBatch },
});

function checkReferences({ regexp, replacement }: Config<ReplaceSettings>): readonly Diagnostic[] {
  if (typeof regexp !== "string" || typeof replacement !== "string") return [];
  const unknown = findUnknownBackreference(replacement, compileRegexp(regexp));
  if (unknown === undefined) return [];
  const group = unknown.replace(/^\\(?:g<)?|>$/g, "");
  const advice = String.raw`To insert a literal backslash, write four backslashes (\\\\) in a quoted string, or two in a heredoc.`;
  const detail = `The setting "replacement" refers to capture group ${group}, which "regexp" does not define. ${advice}`;
  return [
    {
      ...errorDiagnostic("unknown-capture-group", "Unknown capture group", detail, {
        attribute: at("replacement"),
      }),
      withoutValues: `The setting "replacement" refers to a capture group that "regexp" does not define. ${advice}`,
    },
  ];
}

function replaceInFile(
  desired: RegexReplacementSettings & WriteSettings,
  facts: TextFile,
): readonly Operation[] {
  const { content } = facts;
  if (content === undefined)
    return [refuseEdit(desired.path, new EditError("does not exist. Create it in an earlier step"))];
  if (replaceAll(getFileText(facts), desired).changes === 0) return [];
  const text = tryEdit(() => replaceIdempotently(decodeForEditing(content), desired));
  return text instanceof EditError
    ? [refuseEdit(desired.path, text)]
    : writeText(facts, text, toWriteOptions(desired));
}

function checkPlan({ planned, facts }: CheckRequest<ReplaceSettings, TextFile>): readonly Diagnostic[] {
  const edit = getKnownReplacement(planned);
  if (edit === undefined) return [];
  const operations = replaceInFile({ ...planned, ...edit }, facts);
  const problems = checkWrite(planned, facts, operations);
  const { file } = facts;
  if (file === undefined || operations[0]?.do === "refuse") return problems;
  const old = getFileText(facts);
  const { text, matches } = replaceAll(old, edit);
  if (matches === 0) return mayAlreadyBeReplaced(old, edit.replacement) ? [] : [noMatchWarning(planned.path)];
  const remainingLines = new Set(text.split(/\r?\n/));
  const replacedLines = old.split(/\r?\n/).filter((line) => !remainingLines.has(line));
  return [...problems, ...warnAboutRemovedLines(planned, replacedLines.length, "replacement")];
}

/**
 * Guesses whether the replacement has already been applied. Returns true if the file contains every part of
 * `replacement` apart from backreferences and escapes.
 */
const mayAlreadyBeReplaced = (text: string, replacement: string): boolean =>
  replacement.split(/\\(?:g<\w+>|.)/).every((literal) => text.includes(literal));

const noMatchWarning = (path: string): Diagnostic =>
  warningDiagnostic(
    "no-match-to-replace",
    "No match to replace",
    `On the host, ${path} contains neither a match for "regexp" nor the replacement text. Unless an earlier step changes the file, check the settings "regexp", "after" and "before".`,
    { attribute: at("regexp") },
  );
