/**
 * @module Facts about a file, and the observed object.
 */

import { isUtf8 } from "node:buffer";
import {
  buildOwnerAliasScript,
  computeSha256,
  definiteValue,
  type FetchedContent,
  type FileFacts,
  type FollowUpHooks,
  hasDesiredHash,
  hasDifferentOwnerNames,
  isBinary,
  isPlanRead,
  isPrivateMode,
  lines,
  maxDiffBytes,
  observeMetadata,
  otherContent,
  type PartialValues,
  type PathFacts,
  type Planned,
  printPinnedFile,
  type ReadPurpose,
  type ReadRequest,
  raw,
  type Stored,
  shouldFollowLink,
  takeOwnerAliases,
} from "../../framework/index.ts";
import type { FileSettings } from "./schema.ts";

/** Bytes; what is larger is not fetched to be shown: only its hash shows that it differs. */
const largestShown = 1024 * 1024;

/**
 * Fetches drifted content for the plan to show, and resolves owner names that may be aliases of the reported ones. The response has
 * two lines with the names, a line with a keyword, and the content.
 */
export const differingContent: FollowUpHooks<FileSettings, FileFacts> = {
  buildProbe({ facts, settings, purpose }) {
    if (facts.kind !== "file") return undefined;
    const fetched = (settings.source === null ? selectInlineFetch : selectCopyFetch)(
      facts,
      settings,
      purpose,
    );
    if (fetched === undefined && !hasDifferentOwnerNames(settings, facts)) return undefined;
    const [word, filter] = fetched === "content" ? [shownWord, raw("cat")] : [countedWord, raw("wc -l")];
    const content =
      fetched === undefined
        ? raw("echo -")
        : printPinnedFile(settings.path, shouldFollowLink(settings), word, filter);
    return {
      type: "script",
      script: lines([buildOwnerAliasScript(settings, facts), content]),
      hidesResponse: true,
    };
  },
  parse({ response: { status, stdout }, facts: found }) {
    if (found.kind !== "file") return found;
    const { facts, rest } = takeOwnerAliases(stdout, found);
    if (status === 0 && rest.toString("utf8", 0, countedWord.length) === countedWord)
      return { ...facts, lineCount: Number.parseInt(rest.toString("utf8", countedWord.length), 10) || 0 };
    const content = rest.subarray(shownWord.length);
    return status === 0 && rest.toString("utf8", 0, shownWord.length) === shownWord
      ? { ...facts, sha256: computeSha256(content), content }
      : facts;
  },
};

/** Selects what to fetch for inline content. Of a file that only its owner may read, only the number of lines is fetched. */
function selectInlineFetch(
  facts: PathFacts,
  settings: Planned<FileSettings>,
  look: ReadPurpose,
): "content" | "lines" | undefined {
  if (!isToBeShown(facts, settings) || !(isPlanRead(look) || look === "refresh")) return undefined;
  if (isPrivateMode(facts.mode)) return "lines";
  return look === "plan_check" ? undefined : "content";
}

/** Returns whether the content is known to differ from the planned one, and may leave the host. */
export const hasOtherContent = (facts: PathFacts, { sha256 }: Planned<FileSettings>): boolean =>
  typeof sha256 === "string" &&
  facts.sha256 !== undefined &&
  facts.sha256 !== sha256 &&
  facts.hidden !== true;

const isPublic = (mode: number): boolean => (mode & 0o004) !== 0;

/** Keys are copied from a `source` to keep them out of the state: only what every user may read, before and after, is fetched. */
function selectCopyFetch(
  facts: PathFacts,
  settings: Planned<FileSettings>,
  look: ReadPurpose,
): "content" | "lines" | undefined {
  if (!isPlanRead(look) || !hasOtherContent(facts, settings) || facts.size > maxDiffBytes) return undefined;
  const mode = definiteValue(settings.mode);
  const plannedBits = mode === undefined ? facts.mode : Number.parseInt(mode, 8);
  return isPublic(facts.mode) && isPublic(plannedBits) ? "content" : "lines";
}

const shownWord = "content\n";
const countedWord = "lines\n";

const isToBeShown = (facts: PathFacts, settings: Planned<FileSettings>): boolean =>
  facts.sha256 !== undefined &&
  facts.hidden !== true &&
  facts.sha256 !== settings.sha256 &&
  facts.size <= largestShown &&
  !isSecret(facts, settings);

/** Returns whether the content must stay on the host: it is `secret_content`, or an import finds a file that only its owner may read. */
function isSecret({ mode }: PathFacts, settings: Planned<FileSettings>): boolean {
  if (typeof settings.secret_content === "string" || typeof settings.secret_intact === "boolean") return true;
  return isNew(settings) && isPrivateMode(mode);
}

/** Whether nothing is known of the object yet, as in an import. */
const isNew = (settings: Planned<FileSettings>): boolean =>
  [settings.content, settings.content_base64, settings.source, settings.sha256].every(
    (value) => value === null,
  );

/** Reports only whether secret content is intact. A refresh replaces that value after it has compared the fingerprints. */
const readSecretValues = (facts: PathFacts, settings: Stored<FileSettings>): PartialValues<FileSettings> => ({
  ...observeMetadata(facts, settings),
  sha256: null,
  secret_intact:
    typeof settings.secret_content === "string"
      ? hasDesiredHash(facts.sha256, settings)
      : (settings.secret_intact ?? true),
});

/** The hook `read.values` of `conn3x_file`. */
export function readValues({
  facts,
  settings,
}: ReadRequest<FileSettings, FileFacts>): PartialValues<FileSettings> {
  if (facts.kind === "dangling") return {};
  if (isSecret(facts, settings)) return readSecretValues(facts, settings);
  const isSame = facts.sha256 !== undefined && facts.sha256 === settings.sha256;
  return {
    ...observeMetadata(facts, settings),
    ...(isSame || settings.source !== null ? {} : readContent(facts, settings)),
    // The hash of a hidden file is only recorded if it is the stored one.
    sha256: facts.hidden && !isSame ? null : (facts.sha256 ?? null),
  };
}

/** Returns drifted content in the form that the step uses. A placeholder stands for content that was not fetched, except in an import. */
function readContent(
  { content, size, lineCount }: PathFacts & FetchedContent,
  settings: Stored<FileSettings>,
): PartialValues<FileSettings> {
  if (isNew(settings)) return content === undefined ? {} : exactContent(content);
  return settings.content_base64 === null
    ? { content: (content && asText(content)) ?? otherContent(size, lineCount) }
    : { content_base64: content?.toString("base64") ?? otherContent(size, lineCount) };
}

/**
 * Undefined for what is no UTF-8 and cannot be compared by lines either, as text in Latin-1 can: it would be shown by its size, and
 * each byte that cannot be decoded has become three.
 */
function asText(content: Buffer): string | undefined {
  const text = content.toString("utf8");
  return isUtf8(content) || (text.includes("\n") && !isBinary(text)) ? text : undefined;
}

/**
 * Content in a form from which exactly these bytes can be written again. Engines bring text into Unicode's normal form C, and
 * what is no UTF-8 is no text for them.
 */
function exactContent(content: Buffer): PartialValues<FileSettings> {
  const text = content.toString("utf8");
  return isUtf8(content) && text === text.normalize("NFC")
    ? { content: text }
    : { content_base64: content.toString("base64") };
}
