/**
 * @module `conn3x_line`: one line of a text file.
 *
 * Faults of its peers that it avoids: a line is glued to a last one without an end (ansible/ansible#6881); a back reference
 * without a match, or before a digit, is written wrongly (#2493, #42794).
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { Unknown } from "../../../values/value.ts";
import type { StepKind } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";
import { pathId, setting } from "../../framework/paths/settings.ts";
import { type PathSubject, pathSubject } from "../../framework/paths/subject.ts";
import type { Found } from "../../framework/reading.ts";
import { importMatch } from "../../framework/text/file-part.ts";
import { textFileFacts } from "../../framework/text/read.ts";
import { editInSeries } from "../../framework/text/series.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import {
  cannotEdit,
  isMissing,
  writeOptionsOf,
  writeRemainder,
  writeText,
} from "../../framework/text/write.ts";
import { checkLine } from "./check.ts";
import { checkEdit } from "./check-edit.ts";
import { findLine, hasUnwanted, withLine, withoutUnwanted } from "./edit.ts";
import { lineId } from "./id.ts";
import { lineSchema } from "./schema.ts";

export const lineKind: StepKind<TextFile, PathSubject> = {
  role: "step",
  name: "line",
  type: "conn3x_line",
  example: `step "forwarding" {
  line {
    path   = "/etc/sysctl.conf"
    regexp = "^#?net\\\\.ipv4\\\\.ip_forward="
    line   = "net.ipv4.ip_forward=1"
  }
}`,
  schema: lineSchema,
  id: {
    // Without an expression the line itself says which line of the file it is.
    from: ["path", "regexp", "line"],
    of: lineId,
    // A removal deletes the line by its text, whichever expression another step finds it with.
    equivalent: (object) =>
      typeof object.line === "string" && !isAbsence(object) && object.backrefs !== true
        ? lineId({ ...object, regexp: null })
        : undefined,
  },
  title: ({ path }) => `in ${path}`,
  importForm: "PATH:REGEXP",
  imported: importMatch,
  check: checkLine,
  facts: textFileFacts(pathSubject),
  isOurs: ({ content }, object) =>
    isAbsence(object) || (content !== undefined && findLine(content, object).state !== "missing"),
  observe: observeLine,
  planCheck: checkLinePlan,
  asFound: ["line", "state"],
  exclusive: pathId.of,
  series: editInSeries,
  operate: operateLine,
  makesHolder: isMissing,
  remove: removeLine,
};

const isAbsence = (object: PlainObject): boolean => object.state === "absent";

function observeLine({ content }: TextFile, object: PlainObject): PlainObject {
  if (content === undefined) return object;
  if (isAbsence(object)) return hasUnwanted(content, object) ? { ...object, state: "present" } : object;
  const found = findLine(content, object);
  return found.state === "other" ? { ...object, line: found.text } : object;
}

const missingFile = (path: string) => ({
  code: "file-not-found",
  summary: "No such file",
  detail: `There is no file ${path} on the host whose line could be set. Make it in an earlier step, or set create = true.`,
});

function checkLinePlan(object: PlainObject, found: Found<TextFile>): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const { content, file } = found.facts;
  if (content !== undefined && file !== undefined) {
    // An edit that is not known yet may be one.
    const isKnown = !Object.values(object).some((value) => value instanceof Unknown);
    if (isKnown && operateLine(object, found).every((operation) => operation.do !== "put")) return [];
    return checkEdit(object, content, file, isKnown);
  }
  if (isAbsence(object) || object.create === true) return [];
  const { code, summary, detail } = missingFile(String(object.path));
  return [errorDiagnostic(code, summary, detail, { attribute: at("path") })];
}

function operateLine(want: PlainObject, found: Found<TextFile>, prior?: PlainObject): readonly Operation[] {
  const path = String(want.path);
  if (found.state !== "present") return [cannotEdit(path, found)];
  const { content } = found.facts;
  if (isAbsence(want)) {
    if (content === undefined || !hasUnwanted(content, want)) return [];
    return writeText(found.facts, withoutUnwanted(content, want), writeOptionsOf(want));
  }
  if (content === undefined && want.create !== true) return [{ do: "refuse", ...missingFile(path) }];
  const old = content ?? Buffer.alloc(0);
  // An edited text replaces the one before, where nothing else says which line it is.
  const before = want.regexp === null && prior !== undefined ? setting(prior, "line") : undefined;
  return writeText(found.facts, withLine(old, want, before), writeOptionsOf(want));
}

/**
 * Takes the line away that an apply put there; one that has been changed since, or is made of another, stays. A file that
 * was made for it goes when nothing else has come into it.
 */
function removeLine(
  prior: PlainObject,
  found: Found<TextFile>,
  fileMade: boolean = false,
): readonly Operation[] {
  if (found.state === "unreadable") return [cannotEdit(String(prior.path), found)];
  if (found.state === "absent" || isAbsence(prior) || prior.backrefs === true) return [];
  const { content } = found.facts;
  const exactly = { ...prior, regexp: null };
  if (content === undefined || !hasUnwanted(content, exactly)) return [];
  const rest = withoutUnwanted(content, exactly);
  return writeRemainder(found.facts, rest, writeOptionsOf({ ...prior, validate: null }), fileMade);
}
