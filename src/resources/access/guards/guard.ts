/** @module Defines a guard, which protects one host object that logins or the boot depend on (guarantee G5). */
import type { RunLogin, Script, Sections } from "../../framework/index.ts";

/** A problem that a change causes in a guarded object. */
export interface GuardFinding {
  /**
   * - `invalid`: the program that owns the object rejects it. An apply rolls the change back.
   * - `lockout`: the run's login or privilege escalation is expected to fail.
   * - `unverified`: only a new login or a reboot can show whether the change is safe.
   */
  readonly type: "invalid" | "lockout" | "unverified";
  /** One or more complete sentences. They never quote the content of a file. */
  readonly text: string;
  /** The messages of the validating program, which may quote the content of a file. */
  readonly output?: readonly string[];
}

/** The output of the inspection scripts before and after a change. */
export interface InspectedChange {
  readonly before: Sections;
  readonly after: Sections;
  /** The run's login, or undefined if the run does not use SSH. */
  readonly login: RunLogin | undefined;
}

/** The protection of one host object, whichever kind changes it. */
export interface Guard {
  /** The name of the object in messages, such as `the configuration of sshd`. */
  readonly subject: string;
  /** The object's files, and the directories whose entries all belong to it. */
  readonly paths: readonly string[];
  /** A script that prints further paths, which depend on the host, by piping them to `c3x_guard`. */
  readonly discover?: Script;
  /** What a mistake breaks. A new login tests a change to `login` at once, and one to `network` after its handler. */
  readonly protects: "login" | "network" | "boot";
  /** Whether the object is also checked if the run does not use SSH. Defaults to false. */
  readonly hasValidator?: true;
  /**
   * Whether the inspection needs the host's devices, which a rehearsal hides. It then runs outside the rehearsal, and reads
   * the files below `$c3x_root`. Defaults to false.
   */
  readonly needsDevices?: true;
  /** A read-only script that prints sections for {@link compare}. It can use the definitions in `inspect.sh`. */
  readonly inspect: Script;
  /** Returns the problems that the change introduces. Problems that existed before are not reported. */
  readonly compare: (change: InspectedChange) => readonly GuardFinding[];
}

/** The files and directories of each guarded object on one host. */
export type GuardedPaths = ReadonlyMap<Guard, readonly string[]>;

/** Returns the lines of a section that the change has added or removed. */
export function listChangedLines({ before, after }: InspectedChange, section: string): readonly string[] {
  const [old, now] = [new Set(before.lines(section)), new Set(after.lines(section))];
  return [...[...now].filter((line) => !old.has(line)), ...[...old].filter((line) => !now.has(line))];
}

/** Checks whether the change has altered a section in any way, including the order of its lines. */
export const hasChanged = ({ before, after }: InspectedChange, section: string): boolean =>
  before.all(section).join("\n") !== after.all(section).join("\n");

/**
 * Returns an `invalid` finding if a validating program reports errors that it did not report before. Line numbers are
 * ignored, so that a step can edit or repair a file that already has an error.
 *
 * @param listErrors extracts the error messages from the output of the inspection
 */
export function findNewErrors(
  { before, after }: InspectedChange,
  text: string,
  listErrors: (sections: Sections) => readonly string[],
): readonly GuardFinding[] {
  const withoutNumbers = (line: string) => line.replace(/\d+/g, "");
  const known = listErrors(before).map(withoutNumbers);
  const output = listErrors(after).filter((line) => {
    const index = known.indexOf(withoutNumbers(line));
    return index < 0 || known.splice(index, 1).length === 0;
  });
  return output.length === 0 ? [] : [{ type: "invalid", text, output }];
}
