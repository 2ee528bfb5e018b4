/**
 * @module Reads, checks and removes a regular file that a step manages as a whole, such as a `file` or a `download`.
 */

import { hash } from "node:crypto";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { FailureCause } from "../../../diagnostics/failure-cause.ts";
import { lines, tidy } from "../../../host/shell/script.ts";
import { sweepParentDirectories } from "../../../host/shell/temporary-files.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import { Unknown } from "../../../values/value.ts";
import type { FactQuery } from "../fact-query.ts";
import { useSharedQuery } from "../fact-query.ts";
import { describeKeptFiles, describeLostEdits } from "../modified-content.ts";
import { type Operation, type Refusal, reportKept } from "../operation.ts";
import type { ReadFailureRequest } from "../read-hooks.ts";
import { checkInPlaceWrite, warnAboutHardLinks } from "./file-write-settings.ts";
import { pathConflictWarning } from "./path-conflict.ts";
import { buildPathsScript, type DanglingLink, type PathFacts, parsePaths, pathsQuery } from "./path-facts.ts";
import {
  getSubjectPath,
  hugeFileBytes,
  type PathQueryKey,
  type PathSettings,
  pathSubject,
  shouldFollowLink,
} from "./path-query-key.ts";
import { removeFileAt } from "./remove-file.ts";
import { exactPrincipals, type MetadataSettings } from "./settings.ts";

/** The planned or stored settings of a step that manages an entire file, such as `file` or `download`. */
type WholeFileSettings = {
  readonly path: string;
  readonly follow?: MaybeUnknown<boolean>;
  readonly mode: MaybeUnknown<string | null>;
  readonly owner: MaybeUnknown<string | null>;
  readonly unsafe_write?: MaybeUnknown<boolean | null>;
  readonly sha256: MaybeUnknown<string | null>;
  readonly secret_content?: MaybeUnknown<string | null>;
  readonly secret_encoding?: MaybeUnknown<"text" | "base64" | null>;
  readonly secret_intact?: MaybeUnknown<boolean | null>;
};

/** Returns the bytes of `secret_content`, or undefined if it is unset or if it or its encoding is unknown. */
export function getSecretContent({
  secret_content: secret,
  secret_encoding: encoding,
}: Pick<WholeFileSettings, "secret_content" | "secret_encoding">): Buffer | undefined {
  if (typeof secret !== "string" || encoding instanceof Unknown) return undefined;
  return Buffer.from(secret, encoding === "base64" ? "base64" : "utf8");
}

/** Returns whether a file with this SHA-256 is known to have the desired content. */
export function hasDesiredHash(
  sha256: string | undefined,
  settings: Pick<WholeFileSettings, "sha256" | "secret_content" | "secret_encoding">,
): boolean {
  const secret = getSecretContent(settings);
  return sha256 === (secret === undefined ? settings.sha256 : computeSha256(secret));
}

/** Returns the SHA-256 of the bytes in lower-case hexadecimal. */
export const computeSha256 = (bytes: Buffer): string => hash("sha256", bytes);

/** The content or line count of a file, which a second query fetches after the file's hash has been read. */
export interface FetchedContent {
  readonly content?: Buffer;
  /** The number of lines in the file, if its content was not downloaded. */
  readonly lineCount?: number;
  /** The path of a file that a network manager prefers to this one. */
  readonly outrankedBy?: string;
}

/** The metadata and hash of a file, plus its content if that was fetched. */
export type FileFacts = (PathFacts & FetchedContent) | DanglingLink;

type InlineSettings = Partial<
  Record<"content" | "content_base64" | "secret_content" | "secret_intact", unknown>
>;

/** Checks whether the content is part of the configuration, and is not huge. A refresh only has `secret_intact` of a secret. */
function hasSmallContent(settings: InlineSettings): boolean {
  const inline = settings.content ?? settings.content_base64 ?? settings.secret_content;
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (typeof inline === "string") return 3 * inline.length < hugeFileBytes;
  return inline instanceof Unknown || typeof settings.secret_intact === "boolean";
}

const fileFacts: FactQuery<FileFacts, PathQueryKey, PathSettings & InlineSettings> = {
  subject: (settings) =>
    hasSmallContent(settings) ? pathSubject(settings) : [settings.path, shouldFollowLink(settings), true],
  split: useSharedQuery(pathsQuery),
  buildScript: (subjects, acts) =>
    tidy(
      lines([
        ...(acts ? [sweepParentDirectories(subjects.map(getSubjectPath))] : []),
        buildPathsScript(subjects, true),
      ]),
    ),
  parse: (stdout, subjects) => parsePaths(stdout, subjects, true),
};

/** Checks whether the path is a regular file. A symbolic link to a file only counts if `follow` is set. */
export const isFile = (facts: FileFacts, settings: PathSettings): boolean =>
  facts.kind === "file" && !(facts.link && !shouldFollowLink(settings));

/**
 * Returns a message such as `/srv/web is a directory` if the path is not a regular file. A symbolic link is reported
 * only if `follow` is set, because it is otherwise replaced.
 */
export function describeNonFile(path: string, settings: PathSettings, facts: FileFacts): string | undefined {
  if (facts.kind === "file" || facts.kind === "dangling") return undefined;
  if (facts.link && !shouldFollowLink(settings)) return undefined;
  return `${path} is ${facts.kind === "directory" ? "a directory" : "not a regular file"}`;
}

/** Builds the error for a problem with a path. `cause` is set if the problem is a failed read. */
type PathErrorBuilder = (problem: string, cause?: FailureCause) => Refusal;

/**
 * Returns the common `read` hooks for resource types that manage an entire file, such as `file` and `download`. The
 * caller must add the `values` hook. A missing file is represented as null.
 *
 * @param refuse builds the apply error from a problem such as `/etc/motd is not readable`
 */
export const wholeFileRead = (refuse: PathErrorBuilder) => ({
  query: fileFacts,
  absent: null,
  exists: ({ facts, settings }: { readonly facts: FileFacts; readonly settings: PathSettings }) =>
    isFile(facts, settings),
  exactNames: ({ facts, settings }: { readonly facts: FileFacts; readonly settings: MetadataSettings }) =>
    facts.kind === "dangling" ? {} : exactPrincipals(facts, settings),
  onFailure: refuseUnreadablePath(refuse, refuseRemoval),
});

/**
 * Returns a `read.onFailure` hook that fails an apply or destroy if the path cannot be read. It reports nothing during
 * planning, because an earlier step may make the path readable.
 *
 * @param refuseApply builds the apply error from the path followed by the reason
 * @param refuseDelete builds the destroy error in the same way
 */
export const refuseUnreadablePath =
  (refuseApply: PathErrorBuilder, refuseDelete = refuseApply) =>
  ({
    settings,
    failure,
    phase,
  }: Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & {
    readonly settings: { readonly path: string };
  }): readonly Refusal[] => {
    if (phase === "plan" || failure.state === "absent") return [];
    return [
      (phase === "apply" ? refuseApply : refuseDelete)(`${settings.path} ${failure.why}`, failure.cause),
    ];
  };

const refuseRemoval = (problem: string): Refusal => ({
  do: "refuse",
  code: "file-removal-blocked",
  summary: "Cannot remove the file",
  detail: `On the host, ${problem}.`,
});

/**
 * Runs the plan-time checks for a step that manages an entire file. It reports a wrong file type at the path,
 * other hard links and unsafe in-place writes.
 */
export function checkWholeFile({
  planned,
  facts,
}: {
  readonly planned: WholeFileSettings;
  readonly facts: FileFacts | null;
}): readonly Diagnostic[] {
  if (facts === null || planned.follow instanceof Unknown) return [];
  const problem = describeNonFile(planned.path, planned, facts);
  if (problem !== undefined)
    return [pathConflictWarning(problem, facts.kind === "directory" ? "is-directory" : undefined)];
  if (facts.kind !== "file" || !isFile(facts, planned)) return [];
  return hasDesiredHash(facts.sha256, planned)
    ? []
    : [...warnAboutHardLinks(planned, facts.names), ...checkInPlaceWrite(planned, facts)];
}

/**
 * Returns the operations that delete a managed file when its step is destroyed. If the file has been replaced by
 * something else, such as a directory, nothing is deleted.
 */
export function deleteWholeFile({
  prior,
  facts,
}: {
  readonly prior: WholeFileSettings;
  readonly facts: FileFacts | null;
}): readonly Operation[] {
  if (facts?.kind !== "file" || !isFile(facts, prior)) return [];
  const remove = removeFileAt(prior.path, { follow: facts.link });
  // The symlink may now point to a file that Conn3x never wrote, so delete the target only if its content matches the
  // last apply.
  const isWritten = !facts.link || hasAppliedContent(facts, prior);
  return [
    {
      do: "script",
      script: isWritten ? remove : reportKept,
      purpose: `remove ${prior.path}`,
      dedicatedChannel: false,
    },
  ];
}

const hasAppliedContent = ({ sha256 }: PathFacts, prior: WholeFileSettings): boolean =>
  prior.secret_intact === true || (sha256 !== undefined && sha256 === prior.sha256);

/** Implements `removal.describe` for {@link deleteWholeFile}. */
export function describeWholeFileRemoval({
  prior,
  facts,
}: {
  readonly prior: WholeFileSettings;
  readonly facts: FileFacts;
}): readonly string[] {
  if (facts.kind !== "file" || !isFile(facts, prior)) return describeKeptFiles([prior.path]);
  if (hasAppliedContent(facts, prior)) return [];
  if (facts.link) return describeKeptFiles([prior.path]);
  const isComparable = prior.secret_intact === false || (facts.sha256 !== undefined && Boolean(prior.sha256));
  const hasGrown = facts.size >= hugeFileBytes && hasSmallContent(prior);
  return isComparable || hasGrown ? describeLostEdits([prior.path]) : [];
}
