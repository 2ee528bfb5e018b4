/**
 * @module Parses the output of `send-files.sh` as it arrives. The host controls every byte, so each path is checked
 * against the request, and the number of entries and bytes is limited.
 */
import { excessOutputError, HostError, printableExcerpt } from "../host-error.ts";
import { createMarkReader } from "../shell/output-marker-reader.ts";

/** The components of an absolute path on a host. None is empty, `.` or `..`, or contains a slash or a NUL byte. */
export type FetchedPath = readonly Buffer[];

const omissions = ["link", "special", "missing", "denied", "unreadable", "untrusted", "unsafe"] as const;

/**
 * The reason why an entry was not sent. `special` is a device, FIFO or socket. `untrusted` is a path with a link that
 * another user controls. `unsafe` is an entry that was replaced during the copy, or a hard link that a user could have planted.
 */
export type FetchOmission = (typeof omissions)[number];

/** Receives the entries that a host sends. The methods are synchronous, so a slow disk also slows down the host. */
export interface FetchReceiver {
  directory(path: FetchedPath): void;
  /** Starts a file. Calls of {@link write} follow, and then {@link endFile}, unless the transfer fails. */
  beginFile(path: FetchedPath): void;
  write(chunk: Buffer): void;
  /** @param isComplete false if the host could not read the file to its end */
  endFile(isComplete: boolean): void;
  omitted(path: FetchedPath, reason: FetchOmission): void;
}

export interface FetchResponseSettings {
  /** The name of the host, for errors. */
  readonly host: string;
  /** The requested path or glob. It must be absolute and must not contain `.` or `..` components. */
  readonly pattern: string;
  /** The random prefix of the markers. */
  readonly token: string;
  /** The limit for the content of all files together, in bytes. */
  readonly maxBytes: number;
}

export interface FetchResponseParser {
  /**
   * Processes the next part of the response.
   * @throws HostError with code `too_much` if the response exceeds a limit, or `invalid_response` if it is malformed or
   *   contains a path that was not requested
   */
  push(chunk: Buffer): void;
  /** Checks whether the final marker has arrived. */
  isComplete(): boolean;
}

/** The limit for the components of all paths together. It bounds the files and directories that a host can create. */
const maxComponents = 1_000_000;
/** The limit for the length of all paths together, in bytes. It bounds the memory that the report needs. */
const maxTotalPathBytes = 16 * 1024 * 1024;
/** The limit for one path in bytes. It leaves room for a name that the host reports as exceeding `PATH_MAX` (4096). */
const maxPathBytes = 8192;

export function createFetchResponseParser(
  { host, pattern, token, maxBytes }: FetchResponseSettings,
  receiver: FetchReceiver,
): FetchResponseParser {
  const requested = pattern.split("/").filter(Boolean).map(createComponentMatcher);
  const total = { bytes: 0, components: 0, pathBytes: 0 };
  let expected: "path" | "content" | "nothing" = "path";
  let currentFile = "";

  const write = (chunk: Buffer): void => {
    total.bytes += chunk.length;
    if (total.bytes > maxBytes) throw sizeError(host, maxBytes, currentFile);
    if (chunk.length > 0) receiver.write(chunk);
  };
  const readEntry = (bytes: Buffer, label: string): void => {
    const names = splitPath(bytes);
    if (names === undefined || !requested.every((matches, i) => i < names.length && matches(names[i]!)))
      throw invalidResponseError(host, "a path that was not requested");
    total.components += Math.max(1, names.length);
    total.pathBytes += bytes.length;
    if (total.components > maxComponents || total.pathBytes > maxTotalPathBytes) throw entryCountError(host);
    const path = names.map((name) => Buffer.from(name, "latin1"));
    const omission = omissions.find((reason) => label === `-${reason}`);
    if (omission !== undefined) receiver.omitted(path, omission);
    else if (label === "-directory") receiver.directory(path);
    else if (label === "-file" && path.length > 0) {
      expected = "content";
      currentFile = bytes.toString();
      receiver.beginFile(path);
    } else throw invalidResponseError(host, "a malformed response");
  };
  const reader = createMarkReader(token, (bytes, label) => {
    if (expected === "content" && (label === "-end" || label === "-failed")) {
      write(bytes);
      expected = "path";
      receiver.endFile(label === "-end");
    } else if (expected !== "path") throw invalidResponseError(host, "a malformed response");
    else if (label === "-done") expected = "nothing";
    else readEntry(bytes, label);
  });

  return {
    push(chunk) {
      reader.push(chunk);
      if (expected === "content") write(reader.take());
      else if (reader.size() > 2 * maxPathBytes) throw invalidResponseError(host, "a malformed response");
    },
    isComplete: () => expected === "nothing",
  };
}

/** Splits an absolute path into components with one character per byte. Returns undefined if the path is unsafe. */
function splitPath(bytes: Buffer): readonly string[] | undefined {
  const text = bytes.toString("latin1");
  if (!text.startsWith("/") || text.includes("\0") || text.length > maxPathBytes) return undefined;
  const names = text === "/" ? [] : text.slice(1).split("/");
  return names.some((name) => name === "" || name === "." || name === "..") ? undefined : names;
}

/**
 * Creates a test for one component of the requested path, so that a host cannot replace other files that it sent
 * earlier (compare CVE-2019-6111 in scp). Shells differ in the details of globs, so only the text before the first and
 * after the last special character is compared. As in a shell, a glob does not match a leading dot.
 */
function createComponentMatcher(component: string): (name: string) => boolean {
  const text = Buffer.from(component).toString("latin1");
  const parts = text.split(/[*?[\]\\]/);
  if (parts.length === 1) return (name) => name === text;
  const [prefix, suffix] = [parts[0]!, parts.at(-1)!];
  return (name) =>
    name.startsWith(prefix) && name.endsWith(suffix) && (prefix !== "" || !name.startsWith("."));
}

const invalidResponseError = (host: string, sent: string): HostError =>
  new HostError(
    "invalid_response",
    host,
    `${host} sent ${sent}`,
    "Conn3x stopped the transfer. Check whether the host has been tampered with before you trust its files.",
    true,
  );

const sizeError = (host: string, maxBytes: number, file: string): HostError =>
  excessOutputError(
    host,
    `The files on ${host} are larger than the limit of ${maxBytes} bytes`,
    `Conn3x stopped the transfer at ${printableExcerpt(file)}. Increase -max-size, or fetch fewer files.`,
  );

const entryCountError = (host: string): HostError =>
  excessOutputError(
    host,
    `${host} sent too many files`,
    "Conn3x stopped the transfer. Fetch the subdirectories separately, or create an archive on the host and fetch that.",
  );
