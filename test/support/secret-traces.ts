/** @module Searches text and files for a secret, in the encodings in which a program may have passed it on. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { gunzipSync } from "node:zlib";
import AdmZip from "adm-zip";
import { expect } from "vitest";

/** Text to search, by the name of its origin. */
export type Evidence = Map<string, string>;

/** Returns the Base64 characters that depend only on a secret, for each position that it can have in a longer text. */
const encodeBase64Anywhere = (bytes: Buffer): readonly string[] =>
  [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), bytes])
      .toString("base64")
      .slice(Math.ceil((offset * 8) / 6), Math.floor(((offset + bytes.length) * 8) / 6)),
  );

/** Returns a secret, its Base64, hexadecimal and URL encodings, and its unsalted SHA-256 hash. */
function listTraces(secret: string): readonly string[] {
  const bytes = Buffer.from(secret);
  const [hex, hash] = [bytes.toString("hex"), createHash("sha256").update(bytes).digest()];
  const url = encodeURIComponent(secret);
  const encodings = [hex, hex.toUpperCase(), url, url.replaceAll("%2F", "/"), ...encodeBase64Anywhere(bytes)];
  // An ID may contain only the start of a hash.
  return [...new Set([secret, ...encodings, hash.toString("hex").slice(0, 12), hash.toString("base64")])];
}

/** Returns the content of a file. A gzip file or a ZIP archive, such as a saved plan, is unpacked. */
function decodeFile(bytes: Buffer): string {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) return decodeFile(gunzipSync(bytes));
  if (bytes.toString("latin1", 0, 4) !== "PK\x03\x04") return bytes.toString("latin1");
  return new AdmZip(bytes)
    .getEntries()
    .map((entry) => decodeFile(entry.getData()))
    .join("\n");
}

/** Reads a file for a search. Saved plans and the history are compressed, so a search of their bytes would find nothing. */
export const readUnpacked = (path: string): string => decodeFile(readFileSync(path));

/** Adds all files below a directory to the evidence. Earlier versions of a file are kept. */
export function collectFiles(evidence: Evidence, directory: string, label: string): void {
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) evidence.set(`${path} after ${label}`, readUnpacked(path));
  }
}

/**
 * Returns a description of each place in which a secret occurs.
 *
 * @param secrets the secrets, by the name under which to report them
 */
export const findLeaks = (evidence: Evidence, secrets: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(secrets).flatMap(([name, secret]) => {
    const traces = listTraces(secret);
    return [...evidence].flatMap(([origin, text]) => {
      const index = traces.map((trace) => text.indexOf(trace)).find((found) => found >= 0);
      return index === undefined
        ? []
        : `${name} in ${origin}: ${text.slice(Math.max(0, index - 150), index + 60)}`;
    });
  });

const toNamed = (secrets: readonly string[]): Record<string, string> =>
  Object.fromEntries(secrets.map((secret) => [secret, secret]));

/** Asserts that a text contains none of the secrets. */
export function expectNoTrace(origin: string, text: string, secrets: readonly string[]): void {
  expect(findLeaks(new Map([[origin, text]]), toNamed(secrets))).toEqual([]);
}

/**
 * Asserts that a file contains none of the secrets.
 *
 * @param control a public value that the file must contain, which proves that the search can read its format
 */
export function expectNoTraceInFile(path: string, secrets: readonly string[], control: string): void {
  const text = readUnpacked(path);
  expect(text, path).toContain(control);
  expectNoTrace(path, text, secrets);
}

/** Returns the sorted relative paths of the files below a directory that contain one of the secrets. */
export function listFilesWithTrace(directory: string, secrets: readonly string[]): readonly string[] {
  const traces = secrets.flatMap(listTraces);
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => {
      const text = readUnpacked(path);
      return traces.some((trace) => text.includes(trace));
    })
    .map((path) => relative(directory, path))
    .sort();
}
