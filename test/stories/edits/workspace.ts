/** @module Writes configurations to a directory, runs an engine there, and keeps a transcript. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createPatch } from "diff";
import type { Engine } from "./engines.ts";

export interface Workspace extends Pick<Engine, "run"> {
  /** Replaces the configuration with the given contents by path. Each module must consist of one file. */
  write(files: Readonly<Record<string, string>>): void;
  /** Adds lines to the transcript. */
  log(...lines: readonly string[]): void;
  /** Returns the differences between the configurations, the output of the commands and the logged lines. */
  transcript(): string;
}

/** Starts a transcript for a directory that has no configuration yet. */
export function openFiles(directory: string): Omit<Workspace, "run"> {
  const transcript: string[] = [];
  let files: Readonly<Record<string, string>> = {};
  return {
    write(next) {
      for (const path of Object.keys({ ...files, ...next })) {
        const text = next[path];
        if (text === files[path]) continue;
        transcript.push(createPatch(path, files[path] ?? "", text ?? "").replace(/^.*\n.*\n/, ""));
        const file = join(directory, path);
        if (text === undefined)
          rmSync(path.startsWith("modules/") ? dirname(file) : file, { recursive: true });
        else {
          mkdirSync(dirname(file), { recursive: true });
          writeFileSync(file, text);
        }
      }
      files = next;
    },
    log: (...lines) => void transcript.push(...lines),
    transcript: () => `${transcript.join("\n")}\n`,
  };
}

/** Deletes the configuration and the state from the working directory, and starts a transcript. */
export function openWorkspace(engine: Engine): Workspace {
  for (const name of readdirSync(".")) if (name !== "engine.tfrc") rmSync(name, { recursive: true });
  const files = openFiles(".");
  return {
    ...files,
    async run(args, interrupt) {
      const result = await engine.run([...args, "-no-color"], interrupt);
      files.log(`$ ${args.join(" ")}\n${result.output}[exit ${result.status}]`);
      return result;
    },
  };
}
