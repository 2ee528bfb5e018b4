/**
 * @module The rule that keeps a secret out of world-readable files. Every write of every kind passes through it, so a
 * kind needs no hook for it.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { isPrivateMode } from "../../resources/framework/plan-display.ts";
import { exposedFileError } from "../../resources/framework/secrets/exposure-diagnostics.ts";
import {
  hasChosenMode,
  listSecretFiles,
  type SecretFile,
  type SecretWrites,
} from "../../resources/framework/secrets/secret-files.ts";
import { asRefusal } from "../../resources/framework/setting-diagnostics.ts";
import type { ProviderContext } from "../provider-context.ts";
import { type FilePermissions, readPermissions } from "./read-permissions.ts";

/** The host on which the permissions are read. */
interface HostScope {
  readonly context: Pick<ProviderContext, "facts">;
  readonly session: ReadOnlySession;
}

type Protection = "not_needed" | "create_private" | "warn" | "refuse";

/** A file with a secret, together with the decision on it. */
export interface FileExposure extends SecretFile {
  readonly exists: boolean;
  readonly protection: Protection;
  readonly error: Diagnostic;
}

/** @param keepsDefault whether the step has been applied before, and had the default mode then too */
function decideProtection(
  { secret, put, isOnHost }: SecretFile,
  { mode, isReachable }: FilePermissions,
  keepsDefault: boolean,
): Protection {
  const isPrivateByDefault = secret.hasPrivateKey || secret.declared === "write-only";
  if (mode === undefined && put?.mode === undefined && isPrivateByDefault) return "create_private";
  if (!isReachable || isPrivateMode(put?.mode ?? mode ?? 0o644)) return "not_needed";
  if (mode === undefined) return "refuse";
  if (put === undefined || isOnHost) return "warn";
  // Nothing marks such a key as a secret, so a configuration that already manages the file must keep working.
  if (secret.declared === undefined && (keepsDefault || !isPrivateMode(mode))) return "warn";
  return "refuse";
}

/** Decides on each file that receives a secret. A step without such a file causes no query. */
export const findFileExposures = (
  scope: HostScope,
  step: SecretWrites,
  files: readonly SecretFile[] = listSecretFiles(step),
): Promise<readonly FileExposure[]> =>
  Promise.all(
    files.map(async (file) => {
      const permissions = await readPermissions(scope.context, scope.session, file);
      const exists = permissions.mode !== undefined;
      const keepsDefault = step.prior !== undefined && !hasChosenMode(step.prior);
      const protection = decideProtection(file, permissions, keepsDefault);
      return { ...file, exists, protection, error: exposedFileError(step.kind, step.config, file, exists) };
    }),
  );

/** Returns the operations with mode 0600 for a new file with a secret, or a refusal if they would publish a secret. */
export async function protectSecrets(scope: HostScope, step: SecretWrites): Promise<readonly Operation[]> {
  const written = listSecretFiles(step).filter(({ put }) => put !== undefined);
  if (written.length === 0) return step.operations;
  const files = await findFileExposures(scope, step, written);
  const refused = files.find(({ protection }) => protection === "refuse");
  if (refused !== undefined) return [asRefusal(refused.error)];
  return step.operations.map((one) => {
    const isCreatedPrivate = files.some(
      ({ put, protection }) => put === one && protection === "create_private",
    );
    return one.do === "put" && isCreatedPrivate ? { ...one, mode: 0o600, isSecret: true } : one;
  });
}
