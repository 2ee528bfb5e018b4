/** @module Creates keys and encrypted files with the real sops, age and ansible-vault. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { findTestProgram, type TestProgram } from "../programs.ts";

const names = ["sops", "age", "age-keygen", "ansible-vault"] as const;
export const programs = Object.fromEntries(names.map((name) => [name, findTestProgram(name) ?? ""]));
export const hasEncryptionTools = names.every((name) => programs[name] !== "");

export interface AgeKey {
  readonly identity: string;
  readonly recipient: string;
}

/** Returns tools that work in a temporary directory, which is removed after the tests of the file. */
export function createEncryptionTools() {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-decrypt-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  const run = (program: TestProgram, args: readonly string[], env: NodeJS.ProcessEnv = {}): Buffer =>
    execFileSync(programs[program]!, args, {
      cwd: directory,
      env: { PATH: process.env.PATH, HOME: directory, LC_ALL: "C.UTF-8", ...env },
      stdio: ["ignore", "pipe", "pipe"],
    });
  const write = (name: string, content: string | Buffer): string => {
    writeFileSync(join(directory, name), content);
    return name;
  };
  return {
    directory,
    run,
    write,
    read: (name: string): string => readFileSync(join(directory, name), "utf8"),
    createKey(...options: readonly string[]): AgeKey {
      const text = run("age-keygen", options).toString();
      return { identity: /^AGE-.*/m.exec(text)![0], recipient: /age1\w+/.exec(text)![0] };
    },
    /** Returns the encrypted form of a file. The extension of `name` selects the format. */
    sops: (name: string, text: string | Buffer, ...options: readonly string[]): string =>
      run("sops", ["--encrypt", ...options, write(`clear-${name}`, text)]).toString(),
    age: (text: string | Buffer, ...options: readonly string[]): Buffer =>
      run("age", [...options, write("clear", text)]),
    ansibleVault: (password: string, ...args: readonly string[]): string =>
      run("ansible-vault", [...args, "--vault-password-file", write("password", password)]).toString(),
  };
}
