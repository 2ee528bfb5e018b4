/**
 * @module Implements the filesystem functions, such as `file` and `fileset`. Relative paths are resolved against a base
 * directory.
 */
import { statSync } from "node:fs";
import { posix, resolve } from "node:path";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { checkConfiguredPath, isBoundaryError } from "../../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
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
import { decodeUtf8 } from "./encoding.ts";
import { findMatchingFiles } from "./glob.ts";
import { type HashAlgorithm, hash } from "./hashes.ts";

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

function readBytes(baseDirectory: string, path: string): Uint8Array | FunctionError {
  try {
    return readRegularSync(resolveReadablePath(baseDirectory, path));
  } catch (error) {
    if (isBoundaryError(error)) return readDeniedError(path, error);
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "EISDIR") return functionError(`${JSON.stringify(path)} is a directory, not a file`, 0);
    if (code === "EINVAL") return functionError(`${JSON.stringify(path)} is not a regular file`, 0);
    if (code !== "ENOENT" && code !== "ENOTDIR")
      return functionError(`failed to read ${JSON.stringify(path)} (${code})`, 0);
    return functionError(
      `no file exists at ${JSON.stringify(path)}; this function works only with files that exist before planning starts, so if a resource in this configuration creates this file you must instead obtain this result from an attribute of that resource`,
      0,
    );
  }
}

/** Reads a UTF-8 file. If the file cannot be read or decoded, returns an error that points to the path argument. */
export function readText(baseDirectory: string, path: string): string | FunctionError {
  const bytes = readBytes(baseDirectory, path);
  if ("error" in bytes) return bytes;
  return (
    decodeUtf8(bytes) ??
    functionError(
      `contents of ${JSON.stringify(path)} are not valid UTF-8; use the filebase64 function to obtain the Base64 encoded contents or the other file functions (e.g. filemd5, filesha256) to obtain file hashing results instead`,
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
  const fileFunction = (name: string, use: (bytes: Uint8Array) => string): EagerFunction =>
    stringFunction(name, ["path"], (path) => {
      const bytes = readBytes(baseDirectory, path);
      return "error" in bytes ? bytes : use(bytes);
    });
  const fileHashFunction = (
    name: string,
    algorithm: HashAlgorithm,
    encoding: "hex" | "base64",
  ): EagerFunction => fileFunction(name, (bytes) => hash(algorithm, bytes, encoding));
  return [
    stringFunction("file", ["path"], (path) => readText(baseDirectory, path)),
    fileFunction("filebase64", (bytes) => Buffer.from(bytes).toString("base64")),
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
