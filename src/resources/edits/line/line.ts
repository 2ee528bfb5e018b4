/**
 * @module The `conn3x_line` step, which manages a single line in a text file.
 *
 * It avoids these problems of similar tools:
 * - The line is joined to a last line that has no line ending (ansible/ansible#6881).
 * - A backreference is expanded incorrectly if there is no match or if a digit follows it (#2493, #42794).
 * - An option that is appended to `sshd_config` lands in a `Match` block.
 */

import { hash } from "node:crypto";
import {
  at,
  type CheckRequest,
  type Claim,
  checkWrite,
  claimFilePart,
  compileRegexp,
  type DeleteRequest,
  type Diagnostic,
  defineEditedFileQuery,
  defineStep,
  definiteValue,
  describeLostConfiguration,
  EditError,
  editBatch,
  getDefaultCreateMode,
  hasUnknown,
  importByRegexp,
  isCreated,
  type ModifyRequest,
  type Operation,
  type PartialValues,
  type Planned,
  pathKey,
  propertyKey,
  type ReadRequest,
  refuseEdit,
  refuseUnreadableFile,
  type Stored,
  type TextFile,
  toWriteOptions,
  warnAboutEditedFileOwner,
  writeRemainder,
  writeText,
} from "../../framework/index.ts";
import { checkMatchBlocks, editsSshdConfig } from "../sshd-match-blocks.ts";
import { checkLine } from "./check.ts";
import {
  findInsertion,
  findLine,
  hasUnwantedLine,
  listMatchingLines,
  removeUnwantedLines,
  withLine,
} from "./edit.ts";
import { checkEdit, warnIfInMatchBlock, warnIfMisplaced } from "./edit-warnings.ts";
import { type LineSettings, lineSettings } from "./schema.ts";

export const lineKind = defineStep({
  name: "line",
  description:
    "Manages a single line in a text file. The rest of the file is preserved byte for byte. Regular expressions use RE2 syntax, like the `regex` function, and are matched against each line without its line ending. A leading `(?i)` makes a pattern case-insensitive. RE2 does not support lookaround. In `sshd_config` and its drop-ins, a new option is refused if it would land in a `Match` block, unless it is indented or a pattern selects that block. The import ID is `PATH:REGEXP`.",
  example: `step "forwarding" {
  line {
    path   = "/etc/sysctl.conf"
    regexp = "^#?net\\\\.ipv4\\\\.ip_forward="
    line   = "net.ipv4.ip_forward=1"
  }
}`,
  settings: lineSettings,
  validate: ({ config }) => checkLine(config),
  occupies: {
    id: {
      // The resource ID is the path plus `regexp`, or the path plus a hash of `line` if `regexp` is not set.
      from: ["path", "regexp", "line"],
      format: ({ settings, isSet }) => formatId(isSet("line") ? settings : { ...settings, line: null }),
    },
    lock: ({ settings }) => settings.path,
    editedFile: ({ settings }) => settings.path,
    claims({ settings, isSet, facts: file }) {
      const { line, regexp, state, backrefs, insert_after, insert_before } = settings;
      const isKnown = !hasUnknown([line, regexp, state, backrefs, insert_after, insert_before]);
      const name = definiteValue(regexp) ?? hashLine(isSet("line") ? String(line) : "");
      return [
        ...claimFilePart(
          settings,
          `line:${name}`,
          isKnown ? (facts) => writeLine(settings, facts) : undefined,
          file,
        ),
        ...(isKnown ? claimAnchor(settings, name) : []),
      ];
    },
  },
  read: {
    query: defineEditedFileQuery(({ path, follow }: Planned<LineSettings>) => [path, follow === true]),
    exists: ({ settings, facts: { content } }) =>
      settings.state === "absent" ||
      (content !== undefined && findLine(content, settings).state !== "missing"),
    values: readValues,
    warnings: ({ settings, facts: { content } }) => (content ? warnIfInMatchBlock(settings, content) : []),
    secret: ({ settings, facts }) => ({ candidates: listCandidates(settings, facts) }),
    onFailure: (request) =>
      request.phase === "delete" && request.failure.state === "absent"
        ? []
        : refuseUnreadableFile(request.settings.path, request),
  },
  plan: {
    modify: replaceIfLineIsAbandoned,
    check: (request) => [...checkPlan(request), ...warnAboutEditedFileOwner(request.planned.path, request)],
    editedFiles: ({ settings, facts }) => ({ [settings.path]: facts }),
  },
  apply: ({ desired, facts, prior }) => writeLine(desired, facts, prior),
  delete: deleteLine,
  removal: { weakens: ({ prior }) => describeLostConfiguration(prior.path, prior.line) },
  import: importByRegexp,
  display: { title: ({ settings }) => `in ${settings.path}` },
  execution: { batch: editBatch },
});

/** Claims the position of a line, because two steps with different anchors would share a single line. */
function claimAnchor(settings: Planned<LineSettings>, name: string): readonly Claim[] {
  const { path, state, insert_after, insert_before } = settings;
  if (state === "absent" || (insert_after ?? insert_before) === null) return [];
  return [
    {
      key: propertyKey([...pathKey(path), `line:${name}`], "position"),
      role: "sets",
      value: JSON.stringify([insert_after, insert_before]),
      followsLinks: true,
      setting: insert_after === null ? "insert_before" : "insert_after",
      remedy:
        "A line step does not add its line again if the file has it anywhere. To repeat a line in several sections, use ini or block steps.",
    },
  ];
}

/**
 * Formats the ID of a line step. The ID never contains the text of the line, because the line may be secret and
 * OpenTofu prints IDs unmasked.
 */
function formatId({ path, regexp, line }: Pick<Stored<LineSettings>, "path" | "regexp" | "line">): string {
  const suffix = regexp ?? (line === null ? null : hashLine(line));
  return suffix === null ? path : `${path}:${suffix}`;
}

/**
 * Returns the first 12 hexadecimal digits of a line's SHA-256 hash, which are enough to distinguish the lines of a
 * file.
 */
const hashLine = (line: string): string => hash("sha256", line).slice(0, 12);

function readValues({
  settings,
  facts: { content },
}: ReadRequest<LineSettings, TextFile>): PartialValues<LineSettings> {
  if (content === undefined) return {};
  if (settings.state === "absent") return hasUnwantedLine(content, settings) ? { state: "present" } : {};
  const found = findLine(content, settings);
  return found.state === "other" ? { line: found.text } : {};
}

const listCandidates = ({ regexp }: Stored<LineSettings>, { content }: TextFile): readonly string[] =>
  content === undefined || regexp === null ? [] : listMatchingLines(content, regexp);

/**
 * Forces replacement if a new `regexp` no longer finds the line of the last apply. An update would leave that line in
 * the file and attribute its origin to the new line.
 */
function replaceIfLineIsAbandoned({ diff }: ModifyRequest<LineSettings>): void {
  const [previous, regexp] = [diff.lastApplied("line"), diff.get("regexp")];
  // The previous secret is not available, so the new pattern cannot be tested against it.
  if (diff.lastApplied("secret_intact") !== null && diff.hasChange("regexp")) diff.forceReplace("regexp");
  if (previous === null || diff.lastApplied("state") === "absent") return;
  if (regexp === null || !diff.hasChange("regexp") || diff.get("line") === previous) return;
  // With `backrefs`, `line` is a template that does not appear in the file.
  if (diff.lastApplied("backrefs") === true && diff.get("backrefs") === true) return;
  if (typeof regexp !== "string" || !compileRegexp(regexp).test(previous)) diff.forceReplace("regexp");
}

const describeMissingFile = (path: string) => ({
  code: "file-not-found",
  dependsOn: ["existence"] as const,
  summary: "File not found",
  detail: `The file ${path} does not exist on the host. Create it in an earlier step, or set create = true.`,
});

function checkPlan({
  planned,
  known,
  facts,
  prior,
}: CheckRequest<LineSettings, TextFile>): readonly Diagnostic[] {
  const { content, file } = facts;
  if (content !== undefined && file !== undefined) {
    // If any setting is unknown until apply, assume that the step will change the file.
    const isKnown = known !== undefined;
    const operations = isKnown ? writeLine(planned, facts) : undefined;
    return [
      ...(isKnown && prior === undefined ? warnIfMisplaced(planned, content) : []),
      ...(operations?.every((operation) => operation.do !== "put")
        ? checkWrite(planned, facts, operations)
        : checkEdit(planned, content, file, isKnown)),
    ];
  }
  if (planned.state === "absent" || planned.create === true) return [];
  return [{ severity: "error", ...describeMissingFile(planned.path), attribute: at("path") }];
}

function writeLine(
  desired: Planned<LineSettings>,
  facts: TextFile,
  prior?: Stored<LineSettings>,
): readonly Operation[] {
  const { content } = facts;
  if (desired.state === "absent") {
    if (content === undefined || !hasUnwantedLine(content, desired)) return [];
    return writeText(facts, removeUnwantedLines(content, desired), toWriteOptions(desired));
  }
  // `line` can be null here if the step has `state = "absent"`, the removed line has reappeared, and drift is ignored.
  // Leave the file unchanged in that case.
  if (desired.line === null) return [];
  if (content === undefined && desired.create !== true)
    return [{ do: "refuse", ...describeMissingFile(desired.path) }];
  // Without `regexp`, find the line to replace by searching for the text that the last apply wrote.
  const previous = desired.regexp === null ? (prior?.line ?? undefined) : undefined;
  const edited = withLine(content ?? Buffer.alloc(0), desired, previous);
  const insertion = content && editsSshdConfig(desired) && findInsertion(content, edited);
  const matchError = insertion && checkMatchBlocks(insertion, desired);
  if (matchError) return [refuseEdit(desired.path, matchError)];
  if (findLine(edited, desired).state === "up_to_date")
    return writeText(facts, edited, {
      ...toWriteOptions(desired),
      ...(content === undefined && {
        parents: true,
        mustBeReadable: true,
        mode: getDefaultCreateMode(desired),
      }),
    });
  const reason =
    'would change again on every run because "regexp" also matches the result of the replacement. Use a more specific pattern, for example by anchoring it with ^ and $';
  return [refuseEdit(desired.path, new EditError(reason))];
}

/**
 * Returns the operations that remove the managed line on destroy. The line is kept if it was edited on the host or the
 * step uses `backrefs`. If the step created the file and it is now empty, the file is deleted too.
 */
function deleteLine({
  prior,
  facts,
  ownership,
}: DeleteRequest<LineSettings, TextFile>): readonly Operation[] {
  const { content } = facts;
  const line = prior.line ?? (prior.secret_intact === true ? listCandidates(prior, facts)[0] : undefined);
  const byText = { ...prior, line: line ?? null, regexp: null };
  if (
    prior.state === "absent" ||
    prior.backrefs ||
    content === undefined ||
    !hasUnwantedLine(content, byText)
  )
    return [];
  const rest = removeUnwantedLines(content, byText);
  return writeRemainder(
    facts,
    rest,
    toWriteOptions({ ...prior, validate: null }),
    isCreated(ownership, pathKey(prior.path)),
  );
}
