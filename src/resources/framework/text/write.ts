/**
 * @module The operations that write, edit and remove a {@link TextFile}: atomic, validated first, and none where the file is as
 * wanted already.
 */

import type { PutRequest } from "../../../host/shell/put-request.ts";
import type { MaybeUnknown } from "../../../values/plain.ts";
import type { Operation, PutOperation, Refusal } from "../operation.ts";
import { removeFileAt } from "../paths/remove-file.ts";
import { adjustMetadata, parseMode } from "../paths/settings.ts";
import type { Found } from "../reading.ts";
import type { ReadFailureRequest } from "../step-definition.ts";
import { definite, type Ignored } from "../typed-settings.ts";
import type { TextFile } from "./text-file.ts";

/** Where and how a file is written; `PutRequest` has the details. */
export interface WriteOptions {
  readonly path: string;
  /** As the file was read. */
  readonly follow: boolean;
  /** Octal: `0440`. Like `owner` and `group` it is enforced on an existing file too; unset keeps what that has. */
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  /** See {@link PutRequest.directoryOwner}. */
  readonly directoryOwner?: string | undefined;
  /** A command that must accept the new file, `%s`, before it replaces the old one. */
  readonly validate?: string | undefined;
  /** See {@link PutRequest.isValidationBuiltIn}. */
  readonly isValidationBuiltIn?: boolean;
  /** Whether missing directories are created. */
  readonly parents?: boolean;
  readonly backup?: boolean;
  readonly inPlace?: boolean;
}

type Optional<T extends string | boolean> = MaybeUnknown<T> | Ignored | null | undefined;

/** The settings that control how a file is written, with the names that they have in `conn3x_file`. */
export type WriteSettings = {
  readonly path: string;
  readonly follow?: Optional<boolean>;
  readonly mode?: Optional<string>;
  readonly owner?: Optional<string>;
  readonly group?: Optional<string>;
  readonly create_owner?: Optional<string>;
  readonly validate?: Optional<string>;
  readonly backup?: Optional<boolean>;
  readonly unsafe_write?: Optional<boolean>;
};

/** Returns the options for a step's settings. An unknown or externally managed setting counts as unset. */
export const toWriteOptions = (settings: WriteSettings): WriteOptions => ({
  path: settings.path,
  follow: settings.follow === true,
  mode: definite(settings.mode),
  owner: definite(settings.owner),
  group: definite(settings.group),
  directoryOwner: definite(settings.create_owner),
  validate: definite(settings.validate),
  backup: settings.backup === true,
  inPlace: settings.unsafe_write === true,
});

/** Writes the content, whatever is there. */
export const putContent = (content: PutOperation["content"], options: WriteOptions): PutOperation => ({
  do: "put",
  content,
  ...putRequest(options),
});

/** The options as the script that writes a file takes them. */
export function putRequest(options: WriteOptions): PutRequest {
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
    ...(parents && { parents }),
    ...(backup && { backup }),
    ...(inPlace && { inPlace }),
  };
}

/** Gives the file this content, mode and owner, and creates it if it is missing. Empty where nothing differs. */
export function writeText(
  old: TextFile,
  content: Buffer | string,
  options: WriteOptions,
): readonly Operation[] {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  if (!old.content?.equals(bytes)) return [putContent(bytes, options)];
  const { path, mode = null, owner = null, group = null } = options;
  if (old.file === undefined) return (mode ?? owner ?? group) === null ? [] : [putContent(bytes, options)];
  const adjust = adjustMetadata(path, { mode, owner, group }, old.file);
  // Where others can turn the name to another file meanwhile, only a new file is given to somebody.
  return adjust.length > 0 && old.file.shared ? [putContent(bytes, options)] : adjust;
}

/** Removes the whole file. Empty where there is none. */
export const removeText = (
  old: TextFile,
  options: Pick<WriteOptions, "path" | "follow">,
): readonly Operation[] =>
  old.content === undefined
    ? []
    : [
        {
          do: "script",
          script: removeFileAt(options.path, { follow: options.follow }),
          purpose: `remove ${options.path}`,
          own: false,
        },
      ];

/**
 * Writes what is left after an entry was taken out of the file.
 *
 * @param fileMade whether the file was created for the entry (`holderMade`): it is then removed if nothing is left
 */
export function writeRemainder(
  old: TextFile,
  remainder: Buffer | string,
  options: WriteOptions,
  fileMade = false,
): readonly Operation[] {
  if (old.content === undefined) return [];
  const write = writeText(old, remainder, options);
  if (!fileMade || remainder.length > 0) return write;
  const { path, follow, backup } = options;
  // In one operation, or a kill leaves an empty file that no step has an entry in. Only a write makes a backup.
  const script = removeFileAt(path, { follow, size: backup ? 0 : old.content.length });
  return [
    ...(backup ? write : []),
    { do: "script", script, purpose: `remove the empty file ${path}`, own: false },
  ];
}

/** The hook `occupies.createsContainer` of kinds that edit a part of a file. */
export const createsFile = ({ facts }: { readonly facts: TextFile | undefined }): boolean =>
  facts !== undefined && facts.content === undefined;

/** Returns the result of `read.onFailure` for a file. An apply or a deletion fails, and a plan reports nothing. */
export const refuseUnreadableFile = (
  name: string,
  { failure, phase }: Pick<ReadFailureRequest<unknown>, "failure" | "phase">,
): readonly Refusal[] => (phase === "plan" ? [] : [cannotEdit(name, failure)]);

/** Returns the error for a file that could not be read. */
export const cannotEdit = (name: string, found: Found<unknown>): Refusal => ({
  do: "refuse",
  code: "file-edit-blocked",
  summary: "Cannot edit the file",
  detail: `On the host, ${name} ${found.state === "unreadable" ? found.why : "was not found"}.`,
});
