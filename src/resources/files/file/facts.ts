/**
 * @module Facts about a file, and the observed object.
 */

import { isUtf8 } from "node:buffer";
import { isBinary } from "../../../diagnostics/visible.ts";
import { lines, raw } from "../../../host/shell/script.ts";
import { otherContent } from "../../../revision/other-content.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { printHeld } from "../../framework/paths/held.ts";
import { askNames, hasOtherNames, takeNames } from "../../framework/paths/owner-names.ts";
import type { PathFacts } from "../../framework/paths/path-facts.ts";
import { observeMetadata } from "../../framework/paths/settings.ts";
import { follows } from "../../framework/paths/subject.ts";
import type { FetchedContent, FileFacts } from "../../framework/paths/whole-file.ts";
import { hashOf, hashWanted } from "../../framework/paths/whole-file.ts";
import { type FollowUpQuery, isOfPlan, type Look } from "../../framework/reading.ts";
import { isPrivate, largestCompared } from "../../framework/shown.ts";

/** Bytes; what is larger is not fetched to be shown: only its hash shows that it differs. */
const largestShown = 1024 * 1024;

/**
 * Content that has drifted, for showing it, and names of owners
 * that may mean the same as those that were found: two lines, a word, and the content.
 */
export const differingContent: FollowUpQuery<FileFacts> = {
  ask(facts, object, look) {
    if (facts.kind !== "file") return undefined;
    const fetched = (object.source === null ? fetchedOfContent : fetchedOfCopy)(facts, object, look);
    if (fetched === undefined && !hasOtherNames(object, facts)) return undefined;
    const [word, filter] = fetched === "content" ? [shownWord, raw("cat")] : [countedWord, raw("wc -l")];
    const content =
      fetched === undefined ? raw("echo -") : printHeld(String(object.path), follows(object), word, filter);
    return { ask: "script", script: lines([askNames(object, facts), content]), hidesAnswer: true };
  },
  parse({ status, stdout }, found) {
    if (found.kind !== "file") return found;
    const { facts, rest } = takeNames(stdout, found);
    if (status === 0 && rest.toString("utf8", 0, countedWord.length) === countedWord)
      return { ...facts, lineCount: Number.parseInt(rest.toString("utf8", countedWord.length), 10) || 0 };
    const content = rest.subarray(shownWord.length);
    return status === 0 && rest.toString("utf8", 0, shownWord.length) === shownWord
      ? { ...facts, sha256: hashOf(content), content }
      : facts;
  },
};

/** Of what only its owner may read, the lines are counted. */
function fetchedOfContent(
  facts: PathFacts,
  object: PlainObject,
  look: Look,
): "content" | "lines" | undefined {
  if (!isToBeShown(facts, object) || !(isOfPlan(look) || look === "refresh")) return undefined;
  if (isPrivate(facts.mode)) return "lines";
  return look === "plan_check" ? undefined : "content";
}

/** Whether the content is known to be another than the wanted one, and may leave the host. */
export const differs = (facts: PathFacts, { sha256 }: PlainObject): boolean =>
  typeof sha256 === "string" &&
  facts.sha256 !== undefined &&
  facts.sha256 !== sha256 &&
  facts.hidden !== true;

const isPublic = (mode: number): boolean => (mode & 0o004) !== 0;

/** Keys are copied from a `source` to keep them out of the state: only what every user may read, before and after, is fetched. */
function fetchedOfCopy(facts: PathFacts, object: PlainObject, look: Look): "content" | "lines" | undefined {
  if (!isOfPlan(look) || !differs(facts, object) || facts.size > largestCompared) return undefined;
  const wanted = typeof object.mode === "string" ? Number.parseInt(object.mode, 8) : facts.mode;
  return isPublic(facts.mode) && isPublic(wanted) ? "content" : "lines";
}

const shownWord = "content\n";
const countedWord = "lines\n";

const isToBeShown = (facts: PathFacts, object: PlainObject): boolean =>
  facts.sha256 !== undefined &&
  facts.hidden !== true &&
  facts.sha256 !== object.sha256 &&
  facts.size <= largestShown &&
  !isSecret(facts, object);

/**
 * Whether what the file holds is not to be known: that of `secret_content`, and, where nothing is known of the object
 * yet (an import), that of a file which only its owner may read.
 */
function isSecret({ mode }: PathFacts, object: PlainObject): boolean {
  if (typeof object.secret_content === "string" || typeof object.secret_intact === "boolean") return true;
  return isNew(object) && isPrivate(mode);
}

/** Whether nothing is known of the object yet, as in an import. */
const isNew = (object: PlainObject): boolean =>
  ["content", "content_base64", "source", "sha256"].every((name) => object[name] === null);

/** Without a word about the content but whether it is as it was written; a refresh knows that better than this. */
function observeSecret(facts: PathFacts, object: PlainObject): PlainObject {
  const wanted = typeof object.secret_content === "string";
  return {
    ...object,
    ...observeMetadata(facts, object),
    sha256: null,
    secret_intact: wanted ? facts.sha256 === hashWanted(object) : (object.secret_intact ?? true),
  };
}

export function observeFile(facts: FileFacts, object: PlainObject): PlainObject {
  if (facts.kind === "dangling") return object;
  if (isSecret(facts, object)) return observeSecret(facts, object);
  const same = facts.sha256 !== undefined && facts.sha256 === object.sha256;
  return {
    ...object,
    ...observeMetadata(facts, object),
    ...(same || object.source !== null ? {} : shownContent(facts, object)),
    // What must not leave the host is known here only by being, or not being, what is known already.
    sha256: facts.hidden && !same ? null : (facts.sha256 ?? null),
  };
}

/** Content that was not fetched is other content than the stored one, not none. Empty for a new object without it. */
function shownContent(
  { content, size, lineCount }: PathFacts & FetchedContent,
  object: PlainObject,
): PlainObject {
  if (isNew(object)) return content === undefined ? {} : exactContent(content);
  const form = object.content_base64 === null ? "content" : "content_base64";
  const shown = content && (form === "content" ? asText(content) : content.toString("base64"));
  return { [form]: shown ?? otherContent(size, lineCount) };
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
function exactContent(content: Buffer): PlainObject {
  const text = content.toString("utf8");
  return isUtf8(content) && text === text.normalize("NFC")
    ? { content: text }
    : { content_base64: content.toString("base64") };
}
