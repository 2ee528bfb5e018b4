/**
 * @module `conn3x_replace`: every match of a regular expression in a file.
 *
 * Faults of Ansible's `replace` and Salt's `file.replace` that it avoids: a file that grows in every run because the pattern
 * matches its own replacement; a misspelt pattern that passes in silence; `\1` followed by a digit read as another group;
 * `before` matching ahead of `after`; carriage returns lost from the lines that `.*` matched.
 *
 * Reported in ansible/ansible#31354, #31891, #82720.
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";
import { pathId } from "../../framework/paths/settings.ts";
import { type PathSubject, pathSubject } from "../../framework/paths/subject.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { compile, unknownReference } from "../../framework/regexp.ts";
import { attempt, decodeUtf8, EditError } from "../../framework/text/edit-error.ts";
import { checkWrite, importMatch, refuseEdit } from "../../framework/text/file-part.ts";
import { textFileFacts } from "../../framework/text/read.ts";
import { editInSeries } from "../../framework/text/series.ts";
import { type TextFile, textOf } from "../../framework/text/text-file.ts";
import { cannotEdit, writeOptionsOf, writeText } from "../../framework/text/write.ts";
import { linesGo } from "../line/check-edit.ts";
import { replaceAll, replaceForGood } from "./edit.ts";
import { editSettings, replaceSchema } from "./schema.ts";

export const replaceKind: StepKind<TextFile, PathSubject> = {
  role: "step",
  name: "replace",
  type: "conn3x_replace",
  example: String.raw`step "umask" {
  replace {
    path        = "/etc/login.defs"
    regexp      = "^(UMASK\\s+)022$"
    replacement = "\\g<1>027"
  }
}`,
  schema: replaceSchema,
  id: { from: ["path", "regexp"], of: ({ path, regexp }) => `${path}:${regexp}` },
  title: ({ path }) => `in ${path}`,
  importForm: "PATH:REGEXP",
  imported: importMatch,
  check: checkReferences,
  facts: textFileFacts(pathSubject),
  isOurs: ({ content }) => content !== undefined,
  // An imported one has no replacement yet.
  observe: (file, object) => ({
    ...object,
    pending: object.replacement === null ? 0 : replaceAll(textOf(file), object).changes,
  }),
  plan(diff) {
    if (!diff.isTheirs("regexp") || editSettings.some((name) => diff.hasChange(name)))
      diff.setNew("pending", 0);
  },
  asFound: ["regexp"],
  planCheck: checkPlan,
  exclusive: pathId.of,
  series: editInSeries,
  operate,
  remove: () => [],
};

function checkReferences({ regexp, replacement }: PlainObject): readonly Diagnostic[] {
  if (typeof regexp !== "string" || typeof replacement !== "string") return [];
  if (unknownReference(replacement, compile(regexp)) === undefined) return [];
  const detail = "replacement refers to a group that regexp does not have. For a backslash write two.";
  return [
    errorDiagnostic("unknown-capture-group", "Reference to a group that does not exist", detail, {
      attribute: at("replacement"),
    }),
  ];
}

function operate(want: PlainObject, found: Found<TextFile>, prior?: PlainObject): readonly Operation[] {
  const path = String(want.path);
  if (found.state !== "present") return [cannotEdit(path, found)];
  const { content } = found.facts;
  if (content === undefined)
    return [refuseEdit(path, new EditError("does not exist. Make it in an earlier step"))];
  const isLeftToHost = want.pending === null && Number(prior?.pending) > 0;
  if (isLeftToHost || replaceAll(textOf(found.facts), want).changes === 0) return [];
  const text = attempt(() => replaceForGood(decodeUtf8(content), want));
  return text instanceof EditError
    ? [refuseEdit(path, text)]
    : writeText(found.facts, text, writeOptionsOf(want));
}

function checkPlan(object: PlainObject, found: Found<TextFile>): readonly Diagnostic[] {
  if (found.state !== "present" || !areKnown(object, editSettings)) return [];
  const operations = operate(object, found);
  const problems = checkWrite(object, found.facts, operations);
  const { file } = found.facts;
  if (file === undefined || operations[0]?.do === "refuse") return problems;
  const old = textOf(found.facts);
  const { text, matches } = replaceAll(old, object);
  if (matches === 0) return mayBeReplaced(old, String(object.replacement)) ? [] : [noMatch(object)];
  const staying = new Set(text.split(/\r?\n/));
  const going = old.split(/\r?\n/).filter((line) => !staying.has(line));
  // What a sensitive replacement takes the place of is a secret too, and is hidden with it.
  return going.length === 0
    ? problems
    : [...problems, { ...linesGo(object, going, file), attribute: at("replacement") }];
}

/** Whether the text has all that the replacement spells out between its references. */
const mayBeReplaced = (text: string, replacement: string): boolean =>
  replacement.split(/\\(?:g<\w+>|.)/).every((literal) => text.includes(literal));

const noMatch = ({ path }: PlainObject): Diagnostic =>
  warningDiagnostic(
    "no-match-to-replace",
    "Nothing to replace",
    `On the host, ${String(path)} has neither a match of regexp nor the replacement. Unless an earlier step changes the file, check regexp, after and before.`,
    { attribute: at("regexp") },
  );
