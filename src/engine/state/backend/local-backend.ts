/**
 * @module The `local` backend, which stores the state of each workspace in a file.
 * Source: https://opentofu.org/docs/language/settings/backends/local/
 */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorText } from "../../../diagnostics/system-error.ts";
import {
  checkConfiguredPath,
  type FileAccessMode,
  isCheckoutUntrusted,
} from "../../../platform/files/file-access-boundary.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { journalPath } from "../../../platform/files/state-paths.ts";
import { rm } from "../../../platform/files/write.ts";
import { stringType } from "../../../values/type.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import { defaultStatePath, fileBackend } from "../file-backend.ts";
import { diagnosticFromBackendError, requestFailures, type StateBackend } from "../state-backend.ts";
import { createFailingBackend, trustedCopyAdvice } from "./failing-backend.ts";
import { type BackendSettingsSchema, type BackendSettingValues, getStringSetting } from "./settings.ts";

export const localSpec: BackendSettingsSchema = {
  path: { type: stringType },
  workspace_dir: { type: stringType },
};

/** Returns the path of a workspace's state file. The setting `path` applies only to the default workspace. */
export const getLocalStatePath = (settings: BackendSettingValues, workspace: string): string =>
  workspace === defaultWorkspace
    ? (getStringSetting(settings, "path") ?? defaultStatePath)
    : join(getWorkspaceDirectory(settings), workspace, defaultStatePath);

const getWorkspaceDirectory = (settings: BackendSettingValues): string =>
  getStringSetting(settings, "workspace_dir") ?? "terraform.tfstate.d";

/**
 * Returns the backend for a workspace's state file. If the path is outside the directories that Conn3x may write to,
 * acquiring the lock fails, which prevents any write.
 */
export function createLocalBackend(settings: BackendSettingValues, workspace: string): StateBackend {
  const path = getLocalStatePath(settings, workspace);
  const unreadable = checkStatePath(path, "read");
  if (unreadable !== undefined) return createFailingBackend(unreadable);
  // Reject a state file in an untrusted checkout. It could be malicious, because state values are not validated and a
  // refresh passes them to scripts on hosts.
  if (isCheckoutUntrusted() && [path, journalPath(path)].some((file) => existsSync(file)))
    return createFailingBackend(untrustedStateError(path));
  const backend = fileBackend(path);
  return {
    ...backend,
    async lock(terms) {
      const problem =
        checkStatePath(path, "write") ?? (workspace === defaultWorkspace ? undefined : createParent(path));
      return problem === undefined ? backend.lock(terms) : { problem };
    },
    workspaces: {
      list: () => listSubdirectories(getWorkspaceDirectory(settings)),
      async deleteCurrent() {
        if (workspace === defaultWorkspace)
          throw new Error("The default workspace has no directory to delete.");
        await rm(dirname(path), { recursive: true });
      },
    },
  };
}

function createParent(path: string): Diagnostic | undefined {
  try {
    makeDirectory(dirname(path));
    return undefined;
  } catch (error) {
    const { code, summary } = requestFailures.lock;
    return diagnosticFromBackendError(error, code, summary, dirname(path));
  }
}

async function listSubdirectories(directory: string): Promise<readonly string[]> {
  checkConfiguredPath(directory, "read");
  if (!existsSync(directory)) return [];
  const entries = await readdir(directory, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

function checkStatePath(path: string, access: FileAccessMode): Diagnostic | undefined {
  try {
    checkConfiguredPath(path, access);
    return undefined;
  } catch (error) {
    const detail = `${path}: ${systemErrorText(error)}. If you trust this state file, pass its resolved path with -state=PATH.`;
    return errorDiagnostic("untrusted-state-path", "Unsafe state path", detail);
  }
}

const untrustedStateError = (path: string): Diagnostic =>
  errorDiagnostic(
    "untrusted-state-in-checkout",
    "State in the checkout not allowed with -untrusted",
    `${path} or its journal may have been committed by the checkout's author, so it cannot be trusted. ${trustedCopyAdvice}`,
  );
