/**
 * @module Downloads the content of a file that has drifted, and converts the data read from the host into resource
 * attributes.
 */

import { isUtf8 } from "node:buffer";
import {
  buildOwnerAliasScript,
  computeSha256,
  definiteValue,
  type FetchedContent,
  type FileFacts,
  type FollowUpHooks,
  formatContentPlaceholder,
  hasDesiredHash,
  hasDifferentOwnerNames,
  hasPrivateContent,
  isBinary,
  isPlanRead,
  isPrivateFile,
  lines,
  maxDiffBytes,
  observeMetadata,
  type PartialValues,
  type PathFacts,
  type Planned,
  printPinnedFile,
  queryOutrankingFile,
  type ReadPurpose,
  type ReadRequest,
  raw,
  resolveMode,
  type Stored,
  script,
  shouldFollowLink,
  takeOwnerAliases,
} from "../../framework/index.ts";
import type { FileSettings } from "./schema.ts";

/** The maximum size in bytes of a file whose content is fetched for a diff. Larger files are only compared by hash. */
const maxFetchedBytes = 1024 * 1024;

/**
 * A second query that downloads a drifted file's content for the plan's diff. It also resolves owner and group names
 * that share an ID. The response has two lines for those names, one keyword line, and then the content. For a network file
 * without drift, the path of an outranking file replaces the content.
 */
export const contentFollowUp: FollowUpHooks<FileSettings, FileFacts> = {
  buildProbe({ facts, settings, purpose }) {
    if (facts.kind !== "file") return undefined;
    const fetched = (settings.source === null ? selectInlineFetch : selectCopyFetch)(
      facts,
      settings,
      purpose,
    );
    const outranking = purpose === "refresh" ? queryOutrankingFile(settings.path) : undefined;
    const ranking = outranking && script`printf %s ${outrankedKeyword}; ${outranking}`;
    if (fetched === undefined && ranking === undefined && !hasDifferentOwnerNames(settings, facts))
      return undefined;
    const [keyword, filter] =
      fetched === "content" ? [contentKeyword, raw("cat")] : [lineCountKeyword, raw("wc -l")];
    const content =
      fetched === undefined
        ? (ranking ?? raw("echo -"))
        : printPinnedFile(settings.path, shouldFollowLink(settings), keyword, filter);
    return {
      type: "script",
      script: lines([buildOwnerAliasScript(settings, facts), content]),
      hidesResponse: true,
    };
  },
  parse({ response: { status, stdout }, facts: found }) {
    if (found.kind !== "file") return found;
    const { facts, rest } = takeOwnerAliases(stdout, found);
    if (rest.toString("utf8", 0, outrankedKeyword.length) === outrankedKeyword)
      return { ...facts, outrankedBy: rest.toString("utf8", outrankedKeyword.length).trim() };
    if (status === 0 && rest.toString("utf8", 0, lineCountKeyword.length) === lineCountKeyword)
      return {
        ...facts,
        lineCount: Number.parseInt(rest.toString("utf8", lineCountKeyword.length), 10) || 0,
      };
    const content = rest.subarray(contentKeyword.length);
    return status === 0 && rest.toString("utf8", 0, contentKeyword.length) === contentKeyword
      ? { ...facts, sha256: computeSha256(content), content }
      : facts;
  },
};

/**
 * Decides how much of a drifted file to download for the diff if the step defines its content inline. For a private
 * file (one that is not world-readable), only the line count is fetched.
 */
function selectInlineFetch(
  facts: PathFacts,
  settings: Planned<FileSettings>,
  purpose: ReadPurpose,
): "content" | "lines" | undefined {
  if (!canShowContent(facts, settings) || !(isPlanRead(purpose) || purpose === "refresh")) return undefined;
  if (hasPrivateContent(facts)) return "lines";
  return purpose === "plan_check" ? undefined : "content";
}

/**
 * Checks whether the hash of the file on the host differs from the planned hash. Returns false if either hash is
 * unknown, or if the content must be kept hidden for security reasons.
 */
export const hasDifferentContent = (facts: PathFacts, { sha256 }: Planned<FileSettings>): boolean =>
  typeof sha256 === "string" &&
  facts.sha256 !== undefined &&
  facts.sha256 !== sha256 &&
  facts.hidden !== true;

/**
 * Decides whether to fetch the content or the line count of a file that is copied from `source`. Such files often
 * contain keys, so the content is only fetched if the file is world-readable both before and after the change.
 */
function selectCopyFetch(
  facts: PathFacts,
  settings: Planned<FileSettings>,
  purpose: ReadPurpose,
): "content" | "lines" | undefined {
  if (!isPlanRead(purpose) || !hasDifferentContent(facts, settings) || facts.size > maxDiffBytes)
    return undefined;
  const mode = definiteValue(settings.mode);
  const plannedBits = resolveMode(mode ?? "") ?? facts.mode;
  return hasPrivateContent(facts) || isPrivateFile({ mode: plannedBits }) ? "lines" : "content";
}

const contentKeyword = "content\n";
const lineCountKeyword = "lines\n";
const outrankedKeyword = "outranked\n";

const canShowContent = (facts: PathFacts, settings: Planned<FileSettings>): boolean =>
  facts.sha256 !== undefined &&
  facts.hidden !== true &&
  facts.sha256 !== settings.sha256 &&
  facts.size <= maxFetchedBytes &&
  !isSecret(facts, settings);

/**
 * Checks whether a file's content is secret and must not be downloaded. This is true if the step uses `secret_content`,
 * or if the file is being imported and is not world-readable.
 */
function isSecret(facts: PathFacts, settings: Planned<FileSettings>): boolean {
  if (typeof settings.secret_content === "string" || typeof settings.secret_intact === "boolean") return true;
  return hasNoStoredContent(settings) && hasPrivateContent(facts);
}

/** Checks whether the state has no content or hash for the file yet, which is the case during an import. */
const hasNoStoredContent = (settings: Planned<FileSettings>): boolean =>
  [settings.content, settings.content_base64, settings.source, settings.sha256].every(
    (value) => value === null,
  );

/**
 * Returns the current attributes of a file with secret content, without the content or its hash. `secret_intact`
 * indicates whether the content is unchanged. During a refresh, the framework recomputes it from a salted hash.
 */
const readSecretValues = (facts: PathFacts, settings: Stored<FileSettings>): PartialValues<FileSettings> => ({
  ...observeMetadata(facts, settings),
  sha256: null,
  secret_intact:
    typeof settings.secret_content === "string"
      ? hasDesiredHash(facts.sha256, settings)
      : (settings.secret_intact ?? true),
});

/** Returns the file's current content, hash, owner, group and mode as resource attributes. */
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
    // If the file's content must be kept hidden, do not store its new hash in the state either.
    sha256: (facts.hidden || facts.restored) && !isSame ? null : (facts.sha256 ?? null),
  };
}

/**
 * Returns a drifted file's content as `content` or `content_base64`, whichever the step uses. If the content was not
 * downloaded, a placeholder is returned instead, except during an import.
 */
function readContent(
  { content, size, lineCount }: PathFacts & FetchedContent,
  settings: Stored<FileSettings>,
): PartialValues<FileSettings> {
  if (hasNoStoredContent(settings)) return content === undefined ? {} : toExactContent(content);
  return settings.content_base64 === null
    ? { content: (content && decodeForDiff(content)) ?? formatContentPlaceholder(size, lineCount) }
    : { content_base64: content?.toString("base64") ?? formatContentPlaceholder(size, lineCount) };
}

/**
 * Decodes content for a diff if it is valid UTF-8 or other line-based text, such as Latin-1. Returns undefined for
 * binary content. The plan shows such content by its size, and decoding would inflate each invalid byte to three bytes.
 */
export function decodeForDiff(content: Buffer): string | undefined {
  const text = content.toString("utf8");
  return isUtf8(content) || (text.includes("\n") && !isBinary(text)) ? text : undefined;
}

/**
 * Returns file content as `content` if that is lossless, and as `content_base64` otherwise. Only UTF-8 in Unicode
 * normal form C is lossless, because OpenTofu normalises all strings to that form.
 */
function toExactContent(content: Buffer): PartialValues<FileSettings> {
  const text = content.toString("utf8");
  return isUtf8(content) && text === text.normalize("NFC")
    ? { content: text }
    : { content_base64: content.toString("base64") };
}
