/** @module Creates, parses and formats the description of a state lock. It uses OpenTofu's lock info format. */
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ProcessIdentity } from "../../platform/files/process-identity.ts";
import { getLocalUser } from "../../platform/process/local-user.ts";

/** The description of a state lock: OpenTofu's fields, plus the process identity in lock files that Conn3x writes. */
export interface LockInfo {
  readonly ID: string;
  /** The operation that holds the lock, such as `OperationTypeApply`. */
  readonly Operation: string;
  readonly Info: string;
  /** The lock holder, as `user@machine`. */
  readonly Who: string;
  /**
   * The version of the program that holds the lock. Conn3x writes `Conn3x VERSION`, so that it is not mistaken for an
   * OpenTofu version.
   */
  readonly Version: string;
  /** The time at which the lock was created, in RFC 3339 format. */
  readonly Created: string;
  readonly Path: string;
  readonly Process?: ProcessIdentity;
}

/** Creates the description of a new lock for the current user, with a random ID. */
export const createLockInfo = (operation: string, path: string): LockInfo => ({
  ID: randomUUID(),
  Operation: operation,
  Info: "",
  Who: `${getLocalUser().name}@${hostname()}`,
  Version: `Conn3x ${version}`,
  Created: new Date().toISOString(),
  Path: path,
});

/**
 * Parses lock info, or returns undefined if the text is not a JSON object. Locks from other programs may lack some
 * fields.
 */
export function parseLockInfo(text: string): LockInfo | undefined {
  try {
    const info: unknown = JSON.parse(text);
    return typeof info === "object" && info !== null ? (info as LockInfo) : undefined;
  } catch {
    return undefined;
  }
}

/** Converts an OpenTofu operation name such as `OperationTypeApply` to its display form, `apply`. */
const formatOperation = (operation: unknown): string =>
  String(operation)
    .replace(/^OperationType(?=.)/, "")
    .toLowerCase();

/**
 * Returns the error for a state that another process has locked.
 *
 * @param remedy a sentence that explains how to release the lock if its holder has exited
 */
export const stateLockedError = (lines: readonly string[], remedy: string): Diagnostic =>
  errorDiagnostic(
    "state-locked",
    "Error acquiring the state lock",
    `${lines.join("\n")}\nWait for the lock to be released, or use -lock-timeout to retry automatically. ${remedy}`,
  );

/**
 * Formats the available fields of a lock as lines for an error message. Returns `fallback` if all fields are missing.
 */
export function formatLockInfo(
  info: Partial<LockInfo> | undefined,
  fallback: string,
  heading = "The state is locked by another process:",
): readonly string[] {
  const { ID, Path, Operation, Who, Version, Created } = info ?? {};
  const members = { ID, Path, Operation: Operation && formatOperation(Operation), Who, Version, Created };
  const reported = Object.entries(members)
    .filter(([, value]) => typeof value === "string")
    .map(([name, value]) => `  ${`${name}:`.padEnd(10)} ${value}`);
  return reported.length === 0 ? [fallback] : [heading, ...reported];
}
