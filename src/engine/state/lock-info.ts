/**
 * @module Who holds a lock, in OpenTofu's format: every backend stores it, and errors show it.
 */
import { randomUUID } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ProcessIdentity } from "../../platform/files/process-identity.ts";

/** Content of the lock file: OpenTofu's members, and the process for our own. */
export interface LockInfo {
  readonly ID: string;
  /** `plan`, `apply`, … */
  readonly Operation: string;
  readonly Info: string;
  /** `user@machine` */
  readonly Who: string;
  /** OpenTofu's is a number alone. Ours names Conn3x, for those who read it in a message of OpenTofu. */
  readonly Version: string;
  /** RFC 3339. */
  readonly Created: string;
  readonly Path: string;
  readonly Process?: ProcessIdentity;
}

/** The description of our lock, for others. */
export const lockInfo = (operation: string, path: string): LockInfo => ({
  ID: randomUUID(),
  Operation: operation,
  Info: "",
  Who: `${userName()}@${hostname()}`,
  Version: `Conn3x ${version}`,
  Created: new Date().toISOString(),
  Path: path,
});

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "unknown");
  }
}

/** What a description of a lock says; undefined for what is none. Another program may write fewer members. */
export function lockInfoIn(text: string): LockInfo | undefined {
  try {
    const info: unknown = JSON.parse(text);
    return typeof info === "object" && info !== null ? (info as LockInfo) : undefined;
  } catch {
    return undefined;
  }
}

/** OpenTofu writes the name of its constant: `OperationTypeApply`. */
const operationText = (operation: unknown): string =>
  String(operation)
    .replace(/^OperationType(?=.)/, "")
    .toLowerCase();

/** @param remedy a sentence: what to do about a lock whose holder has ended */
export const lockedProblem = (lines: readonly string[], remedy: string): Diagnostic =>
  errorDiagnostic(
    "state-locked",
    "Error acquiring the state lock",
    `${lines.join("\n")}\nWait for the lock to be released, or use -lock-timeout to retry automatically. ${remedy}`,
  );

/** Another program may write fewer members than we do: those that are there are shown. */
export function lockLines(info: Partial<LockInfo> | undefined, nameless: string): readonly string[] {
  const { ID, Path, Operation, Who, Version, Created } = info ?? {};
  const members = { ID, Path, Operation: Operation && operationText(Operation), Who, Version, Created };
  const reported = Object.entries(members)
    .filter(([, value]) => typeof value === "string")
    .map(([name, value]) => `  ${`${name}:`.padEnd(10)} ${value}`);
  return reported.length === 0 ? [nameless] : ["The state is locked by another process:", ...reported];
}
