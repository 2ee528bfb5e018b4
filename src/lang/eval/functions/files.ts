/**
 * @module Implements the filesystem functions, such as `file` and `fileset`. Relative paths are resolved against a base
 * directory.
 */

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { posix, resolve } from "node:path";
import { tryDecodeUtf8 } from "../../../diagnostics/decode-text.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { checkConfiguredPath, isBoundaryError } from "../../../platform/files/file-access-boundary.ts";
import { readChunksSync, readRegularSync } from "../../../platform/files/read-regular.ts";
import { readUnsavedFile } from "../../../platform/files/unsaved-files.ts";
import { boolType, setOf, stringType } from "../../../values/type.ts";
import { boolValue, setValue, stringValue } from "../../../values/value.ts";
import {
  type EagerFunction,
  type FunctionError,
  functionError,
  isFunctionError,
} from "../function-definition.ts";
import { parameter, stringArgument, stringFunction } from "./arguments.ts";
import { findMatchingFiles } from "./glob.ts";
import type { HashAlgorithm } from "./hashes.ts";

/**
 * Resolves the path argument of a function such as `file` to an absolute path.
 * @throws an error if the `-untrusted` flag forbids reading the path
 */
function resolveReadablePath(baseDirectory: string, path: string): string {
  const absolute = resolve(baseDirectory, expandHome(path));
  checkConfiguredPath(absolute, "read");
  return absolute;
}

/** Calls `read`. If the `-untrusted` flag forbids access to the path, returns a function error instead of throwing. */
function catchBoundaryError<T>(path: string, read: () => T): T | FunctionError {
  try {
    return read();
  } catch (error) {
    if (!isBoundaryError(error)) throw error;
    return readDeniedError(path, error);
  }
}

const readDeniedError = (path: string, error: unknown): FunctionError =>
  functionError(`failed to read ${JSON.stringify(path)}: ${(error as Error).message}`, 0);

const resourceFileAdvice =
  "; this function works only with files that exist before planning starts, so if a resource in this configuration creates this file you must instead obtain this result from an attribute of that resource";

/** Calls `read` with the absolute path of a file, and converts a failure to a function error. */
function accessFile<T>(
  baseDirectory: string,
  path: string,
  read: (absolute: string) => T,
  missingFileAdvice = resourceFileAdvice,
): T | FunctionError {
  try {
    return read(resolveReadablePath(baseDirectory, path));
  } catch (error) {
    if (isBoundaryError(error)) return readDeniedError(path, error);
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "EISDIR") return functionError(`${JSON.stringify(path)} is a directory, not a file`, 0);
    if (code === "EINVAL") return functionError(`${JSON.stringify(path)} is not a regular file`, 0);
    if (code !== "ENOENT" && code !== "ENOTDIR")
      return functionError(`failed to read ${JSON.stringify(path)} (${code})`, 0);
    return functionError(`no file exists at ${JSON.stringify(path)}${missingFileAdvice}`, 0);
  }
}

/** The size limit of a file that becomes a string. Its Base64 form must also fit V8's limit of 512 MiB for strings. */
const maximumFileMebibytes = 256;

const readBytes = (baseDirectory: string, path: string, missingFileAdvice?: string): Buffer | FunctionError =>
  accessFile(
    baseDirectory,
    path,
    (absolute) =>
      (statSync(absolute, { throwIfNoEntry: false })?.size ?? 0) <= maximumFileMebibytes * 2 ** 20
        ? readRegularSync(absolute)
        : functionError(
            `${JSON.stringify(path)} is larger than the limit of ${maximumFileMebibytes} MiB; to copy a file of any size to a host, use the "source" setting of a file step`,
            0,
          ),
    missingFileAdvice,
  );

/**
 * Reads a UTF-8 file. If the file cannot be read or decoded, returns an error that points to the path argument.
 * @param missingFileAdvice the text that follows the path in the error about a missing file
 */
export function readText(
  baseDirectory: string,
  path: string,
  missingFileAdvice?: string,
): string | FunctionError {
  const bytes = readBytes(baseDirectory, path, missingFileAdvice);
  if ("error" in bytes) return bytes;
  return (
    tryDecodeUtf8(bytes) ??
    functionError(
      `contents of ${JSON.stringify(path)} are not valid UTF-8; save a text file with the UTF-8 encoding, or use the filebase64 function to obtain the Base64 encoded contents or the other file functions (e.g. filemd5, filesha256) to obtain file hashing results instead`,
      0,
    )
  );
}

function exists(baseDirectory: string, path: string): boolean | FunctionError {
  const absolute = resolveReadablePath(baseDirectory, path);
  const status = statSync(absolute, { throwIfNoEntry: false });
  if (status === undefined) return readUnsavedFile(absolute) !== undefined;
  return status.isFile() || functionError(`${JSON.stringify(path)} is a directory, not a file`, 0);
}

/**
 * Creates the filesystem functions.
 *
 * @param baseDirectory the absolute directory against which relative paths are resolved
 */
export function fileFunctions(baseDirectory: string): readonly EagerFunction[] {
  const fileHashFunction = (
    name: string,
    algorithm: HashAlgorithm,
    encoding: "hex" | "base64",
  ): EagerFunction =>
    stringFunction(name, ["path"], (path) =>
      accessFile(baseDirectory, path, (absolute) => {
        const hash = createHash(algorithm);
        for (const chunk of readChunksSync(absolute, Buffer.allocUnsafe(256 * 1024))) hash.update(chunk);
        return hash.digest(encoding);
      }),
    );
  return [
    stringFunction("file", ["path"], (path) => readText(baseDirectory, path)),
    stringFunction("filebase64", ["path"], (path) => {
      const bytes = readBytes(baseDirectory, path);
      return "error" in bytes ? bytes : bytes.toString("base64");
    }),
    fileHashFunction("filemd5", "md5", "hex"),
    fileHashFunction("filesha1", "sha1", "hex"),
    fileHashFunction("filesha256", "sha256", "hex"),
    fileHashFunction("filesha512", "sha512", "hex"),
    fileHashFunction("filebase64sha256", "sha256", "base64"),
    fileHashFunction("filebase64sha512", "sha512", "base64"),
    {
      name: "fileexists",
      params: [parameter("path", stringType)],
      returnType: boolType,
      call: ([path]) => {
        const found = catchBoundaryError(stringArgument(path), () =>
          exists(baseDirectory, stringArgument(path)),
        );
        return typeof found === "boolean" ? boolValue(found) : found;
      },
    },
    {
      name: "fileset",
      params: [parameter("path", stringType), parameter("pattern", stringType)],
      returnType: setOf(stringType),
      call: ([path, pattern]) =>
        catchBoundaryError(stringArgument(path), () => {
          const files = findMatchingFiles(
            resolveReadablePath(baseDirectory, stringArgument(path)),
            stringArgument(pattern),
          );
          if (isFunctionError(files)) return { ...files, argument: 1 };
          return setValue(stringType, files.map(stringValue));
        }),
    },
    stringFunction("abspath", ["path"], (path) => resolve(baseDirectory, path)),
    stringFunction("pathexpand", ["path"], expandHome),
    stringFunction("basename", ["path"], baseName),
    stringFunction("dirname", ["path"], directoryName),
  ];
}

/** Returns the last element of a path, as Go's `filepath.Base` does: "." for an empty path and "/" for the root. */
function baseName(path: string): string {
  return path === "" ? "." : posix.basename(path) || "/";
}

/** Returns the normalised part of a path before its last slash, as Go's `filepath.Dir` does. */
function directoryName(path: string): string {
  const directory = posix.normalize(path.slice(0, path.lastIndexOf("/") + 1));
  return directory === "/" ? "/" : directory.replace(/\/$/, "");
}
