/** @module Reads and restores the files of a lab host from the controller. */
import { spawn } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import type { LabHost } from "../../support/lab/host.ts";
import { exclusions } from "./exclusions.ts";
import { inspectorProgram } from "./inspector-program.ts";

export interface Inspector {
  /** Records the current files as the original ones. */
  checkpoint(): Promise<void>;
  /** Describes each path that differs from the checkpoint as `absent` or as `MODE UID:GID XATTRS\nCONTENT`. */
  changes(): Promise<Readonly<Record<string, string>>>;
  /** Describes paths as they were at the checkpoint. */
  original(paths: readonly string[]): Promise<readonly string[]>;
  /** Restores the files of the checkpoint. */
  restore(): Promise<void>;
  /** Parses a file with Python's parser for the format that `kind` edits. Rejects if the file is invalid. */
  parse(kind: string, path: string): Promise<unknown>;
  close(): void;
}

/** Starts an inspector. Its calls must not overlap. */
export function startInspector(host: LabHost): Inspector {
  const root = realpathSync(host.rootDirectory);
  const { base } = JSON.parse(readFileSync(join(dirname(root), "host.json"), "utf8"));
  const args = [root, join(dirname(root), "upper"), base, Object.keys(exclusions).join("|")];
  const child = spawn("/usr/bin/python3", ["-c", inspectorProgram, ...args], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const responses = createInterface(child.stdout)[Symbol.asyncIterator]();
  const call = async (...request: unknown[]) => {
    child.stdin.write(`${JSON.stringify(request)}\n`);
    const line = await responses.next();
    if (line.done) throw new Error("The inspector exited. It requires Python 3.11 and PyYAML.");
    const { value, error } = JSON.parse(line.value);
    if (error !== undefined) throw new Error(error);
    return value;
  };
  return {
    checkpoint: () => call("checkpoint"),
    changes: () => call("changes"),
    original: (paths) => call("original", paths),
    restore: () => call("restore"),
    parse: (kind, path) => call("parse", kind, path),
    close: () => void child.stdin.end(),
  };
}
