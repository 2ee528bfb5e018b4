/**
 * @module Builds the operations that write, edit and remove a {@link TextFile}. Writes are atomic and validated first,
 * and are skipped if the file is up to date.
 */

import { isUtf8 } from "node:buffer";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../../diagnostics/failure-cause.ts";
import { hashOriginal } from "../../../host/shell/edit/edit-guard.ts";
import type { PutFileRequest } from "../../../host/shell/put-file-request.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import { type ReadResult, unreadable } from "../fact-query.ts";
import type { Operation, PutOperation, Refusal } from "../operation.ts";
import { removeFileAt } from "../paths/remove-file.ts";
import { adjustMetadata, parseMode, toOctalMode } from "../paths/settings.ts";
import type { ReadFailureRequest } from "../read-hooks.ts";
import { asDiagnostic, markPersistent, notKnownYet, readFailureRefusal } from "../setting-diagnostics.ts";
import { definiteValue, type Ignored } from "../typed-settings.ts";
import type { TextFile } from "./text-file.ts";

/** The path of a file and the options for writing it. See `PutFileRequest` for details. */
export interface FileWriteOptions {
  readonly path: string;
  /** Whether to follow a symbolic link at the path. Use the same value as for reading the file. */
  readonly follow: boolean;
  /**
   * The mode in octal, such as `0440`. Like `owner` and `group`, it also applies to an existing file. If unset, an
   * existing file keeps its mode.
   */
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** See {@link PutFileRequest.directoryOwner}. */
  readonly directoryOwner?: string | undefined;
  /** A command that validates the new file before it replaces the old one. `%s` stands for the new file's path. */
  readonly validate?: string | undefined;
  /** See {@link PutFileRequest.isValidationBuiltIn}. */
  readonly isValidationBuiltIn?: boolean;
  /** See {@link PutFileRequest.sources}. {@link writeText} assumes by default that the content is an edit of the old file. */
  readonly sources?: readonly string[];
  /** See {@link PutFileRequest.mustBeReadable}. */
  readonly mustBeReadable?: boolean;
  /** Whether missing directories are created. */
  readonly parents?: boolean;
  readonly backup?: boolean;
  readonly inPlace?: boolean;
  /** Whether {@link writeText} may replace content that it has not read, because the step manages the whole file. */
  readonly replacesAll?: boolean;
}

type OptionalWriteSetting<T extends string | boolean> = MaybeUnknown<T> | Ignored | null | undefined;

/** The settings that control how a file is written. The names match the settings of `conn3x_file`. */
export type WriteSettings = {
  readonly path: string;
  readonly follow?: OptionalWriteSetting<boolean>;
  readonly mode?: OptionalWriteSetting<string>;
  readonly owner?: OptionalWriteSetting<string>;
  readonly group?: OptionalWriteSetting<string>;
  readonly create_owner?: OptionalWriteSetting<string>;
  readonly validate?: OptionalWriteSetting<string>;
  readonly backup?: OptionalWriteSetting<boolean>;
  readonly unsafe_write?: OptionalWriteSetting<boolean>;
};

/**
 * Converts a step's settings into options for writing a file. Unknown and externally managed settings are treated as
 * unset.
 */
export const toWriteOptions = (settings: WriteSettings): FileWriteOptions => ({
  path: settings.path,
  follow: settings.follow === true,
  mode: definiteValue(settings.mode),
  owner: definiteValue(settings.owner),
  group: definiteValue(settings.group),
  directoryOwner: definiteValue(settings.create_owner),
  validate: definiteValue(settings.validate),
  backup: settings.backup === true,
  inPlace: settings.unsafe_write === true,
});

/** Returns an operation that writes the content unconditionally. */
export const putContent = (content: PutOperation["content"], options: FileWriteOptions): PutOperation => ({
  do: "put",
  content,
  ...putRequest(options),
});

/** Converts write options into the request for the script that writes the file. */
export function putRequest(options: FileWriteOptions): PutFileRequest {
  const { path, follow, mode, owner, group, directoryOwner, validate, parents, backup, inPlace } = options;
  return {
    path,
    follow,
    ...(mode !== undefined && { mode: parseMode(mode) }),
    ...(owner !== undefined && { owner }),
    ...(group !== undefined && { group }),
    ...(directoryOwner !== undefined && { directoryOwner }),
    ...(validate !== undefined && { validate }),
    ...(options.isValidationBuiltIn && { isValidationBuiltIn: true }),
    ...(options.mustBeReadable && { mustBeReadable: true }),
    ...(parents && { parents }),
    ...(backup && { backup }),
    ...(inPlace && { inPlace }),
  };
}

/**
 * Returns the operations that create or update a file with the given content, mode and owner, or an empty list if it is
 * up to date. If the file no longer has the content of `old` by then, the step is read and applied again (rule P7).
 */
export function writeText(
  old: TextFile,
  content: Buffer | string,
  options: FileWriteOptions,
): readonly Operation[] {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  if (!options.replacesAll && isGarbled(old.content, bytes))
    return [
      readFailureRefusal(
        `On the host, ${options.path}`,
        unreadable(
          "is not valid UTF-8 on the line to edit, so the edit would corrupt that line. Convert the file to UTF-8 first",
        ),
      ),
    ];
  const put = {
    ...putContent(bytes, { ...options, mode: toOctalMode(options.mode, old.file) }),
    ...describeSources(old, options),
    ...(!options.replacesAll && { original: hashOriginal(old.content), oldContent: old.content }),
  };
  if (!old.content?.equals(bytes)) return [put];
  const { path, mode = null, owner = null, group = null } = options;
  if (old.file === undefined) return (mode ?? owner ?? group) === null ? [] : [put];
  const adjust = adjustMetadata(path, { mode, owner, group }, old.file);
  // If other users can swap the file, changing its metadata could affect a different file, so write a new file instead.
  return adjust.length > 0 && old.file.shared ? [put] : adjust;
}

/** Checks whether an edit has decoded invalid bytes to the replacement character. */
const isGarbled = (old: Buffer | undefined, edited: Buffer): boolean =>
  edited.includes("\ufffd") && old?.includes("\ufffd") === false && !isUtf8(old);

/** Returns the origin of the content, which determines the user that runs `validate`. */
function describeSources(
  { content, file }: TextFile,
  { path, validate, isValidationBuiltIn, sources = content === undefined ? [] : [path] }: FileWriteOptions,
): Pick<PutFileRequest, "sources" | "sourceUid"> {
  if (validate === undefined || isValidationBuiltIn || sources.length === 0) return {};
  return { sources, ...(file && sources.includes(path) && { sourceUid: file.uid }) };
}

/** Returns the operations that remove a file, or an empty list if it does not exist. */
export const removeText = (
  old: TextFile,
  options: Pick<FileWriteOptions, "path" | "follow">,
): readonly Operation[] =>
  (old.content ?? old.file) === undefined
    ? []
    : [
        {
          do: "script",
          script: removeFileAt(options.path, { follow: options.follow }),
          purpose: `remove ${options.path}`,
          dedicatedChannel: false,
          deletesFile: options.path,
        },
      ];

/**
 * Returns the operations that write the remaining content after an entry has been removed from a file.
 *
 * @param createdFile whether Conn3x created the file for this entry. If so, the file is deleted when no content
 *   remains.
 */
export function writeRemainder(
  old: TextFile,
  remainder: Buffer | string,
  options: FileWriteOptions,
  createdFile = false,
): readonly Operation[] {
  if (old.content === undefined) return [];
  const write = writeText(old, remainder, options);
  if (!createdFile || remainder.length > 0) return write;
  const { path, follow, backup } = options;
  // Delete the file in one operation, so that a killed run cannot leave an unmanaged empty file. A backup still
  // requires a write first.
  const script = removeFileAt(path, {
    follow,
    original: hashOriginal(backup ? Buffer.alloc(0) : old.content),
  });
  return [
    ...(backup ? write : []),
    {
      do: "script",
      script,
      purpose: `remove the empty file ${path}`,
      dedicatedChannel: false,
      deletesFile: path,
    },
  ];
}

/**
 * Implements `read.onFailure` for a file. An unreadable file fails the plan as well as an apply or destroy. The provider
 * reports an unsafe path in the plan itself.
 */
export const refuseUnreadableFile = (
  name: string,
  { failure, phase }: Pick<ReadFailureRequest<unknown>, "failure" | "phase">,
): readonly (Diagnostic | Refusal)[] => {
  const refusal = editFailureRefusal(name, failure);
  if (phase !== "plan") return [refusal];
  if (failure.state !== "unreadable" || failure === notKnownYet || failure.cause === "unsafe-path") return [];
  const cause = failure.cause === "content-withheld" ? "unsafe-path" : undefined;
  return [markPersistent(withFailureCause(asDiagnostic(refusal), cause))];
};

/** Returns the error for a file that could not be read. */
export const editFailureRefusal = (name: string, found: ReadResult<unknown>): Refusal => ({
  do: "refuse",
  code: "file-edit-blocked",
  dependsOn: ["inputs"],
  summary: "Cannot edit the file",
  detail: `On the host, ${name} ${found.state === "unreadable" ? found.why : "was not found"}.`,
});

/** Returns the `exists` of the claim on a file, which is undefined if the file has not been read. */
export const fileExists = (facts: TextFile | undefined): boolean | undefined =>
  facts && facts.content !== undefined;
