/** @module Writes configurations to the working directory, runs an engine there, and keeps a transcript. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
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

/** Deletes the configuration and the state from the working directory, and starts a transcript. */
export function openWorkspace(engine: Engine): Workspace {
  const transcript: string[] = [];
  let files: Readonly<Record<string, string>> = {};
  for (const name of readdirSync("."))
    if (name !== "known_hosts" && name !== "engine.tfrc") rmSync(name, { recursive: true });

  return {
    write(next) {
      for (const path of Object.keys({ ...files, ...next })) {
        const text = next[path];
        if (text === files[path]) continue;
        transcript.push(createPatch(path, files[path] ?? "", text ?? "").replace(/^.*\n.*\n/, ""));
        if (text === undefined)
          rmSync(path.startsWith("modules/") ? dirname(path) : path, { recursive: true });
        else {
          mkdirSync(dirname(path), { recursive: true });
          writeFileSync(path, text);
        }
      }
      files = next;
    },
    async run(args, interrupt) {
      const result = await engine.run([...args, "-no-color"], interrupt);
      transcript.push(`$ ${args.join(" ")}\n${result.output}[exit ${result.status}]`);
      return result;
    },
    log: (...lines) => void transcript.push(...lines),
    transcript: () => `${transcript.join("\n")}\n`,
  };
}
