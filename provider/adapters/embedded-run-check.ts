/**
 * @module Stops OpenTofu or Terraform if a run of the embedded engine is still using the state, or was killed before it
 * saved its changes. These engines cannot read the journal, so they would repeat the recorded changes.
 *
 * The plugin protocol does not report the location of the state. It is taken from the backend that `init` recorded, so
 * a state that is selected with `-state` is not checked.
 */
import { hash } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { Provider } from "../../src/core/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { hasProcessExited, type ProcessIdentity } from "../../src/platform/files/process-identity.ts";
import { readRegular } from "../../src/platform/files/read-regular.ts";
import {
  fallbackLockBase,
  journalPath,
  lockPath,
  remoteStatePrefix,
} from "../../src/platform/files/state-paths.ts";

/** Wraps a provider so that it reports an embedded run that is in progress, or else one that was interrupted. */
export async function withEmbeddedRunCheck(provider: Provider): Promise<Provider> {
  const locked = await checkEmbeddedLock(process.env);
  return withConfigureDiagnostics(provider, locked.length > 0 ? locked : await checkJournals(process.env));
}

/** Wraps a provider so that configuring it reports the given diagnostics. The engine does so before it reads a host. */
export const withConfigureDiagnostics = (provider: Provider, diagnostics: readonly Diagnostic[]): Provider =>
  diagnostics.length === 0
    ? provider
    : { ...provider, configure: (config) => [...provider.configure(config), ...diagnostics] };

/** The environment variables with which the engine selects its data directory and workspace. */
type EngineEnvironment = Readonly<Record<string, string | undefined>>;

/** Returns an error if an embedded run holds the local state without the kernel's lock. */
export async function checkEmbeddedLock(environment: EngineEnvironment): Promise<readonly Diagnostic[]> {
  const { path } = await findState(environment);
  if (path === undefined) return [];
  const lock = await readJson<{ ID?: string; Who?: string; Process?: ProcessIdentity }>(
    lockPath(fallbackLockBase(path)),
  );
  if (lock?.Process === undefined || (await hasProcessExited(lock.Process))) return [];
  return [
    errorDiagnostic(
      "state-locked",
      "Error acquiring the state lock",
      `Conn3x is using ${path} (process ${lock.Process.pid} of ${lock.Who}). Wait until that run has finished. If you are sure that the process is no longer running, run "conn3x force-unlock ${lock.ID}".`,
    ),
  ];
}

/** Returns an error for a journal with unsaved changes, and a warning for one that lists only unfinished changes. */
export async function checkJournals(environment: EngineEnvironment): Promise<readonly Diagnostic[]> {
  const { prefix, path } = await findState(environment);
  if (path !== undefined) return checkJournal(journalPath(path), path);
  const names = await readdir(".conn3x").catch(() => []);
  const journals = names.filter((name) => name.startsWith(`.${prefix}`) && name.endsWith(".journal"));
  return (await Promise.all(journals.map((name) => checkJournal(join(".conn3x", name))))).flat();
}

/**
 * Checks one journal. Its format is described in `src/engine/state/journal/journal.ts`. An encrypted journal reveals only
 * the type of each line, so all of its changes count as unsaved.
 */
async function checkJournal(journal: string, statePath?: string): Promise<readonly Diagnostic[]> {
  const lines = (await readText(journal)).split("\n").slice(0, -1);
  if (lines.length === 0) return [];
  const state = statePath === undefined ? "" : await readText(statePath);
  const folded = JSON.stringify({ folded: hash("sha256", state) });
  if (lines.slice(lines.lastIndexOf(folded) + 1).some((line) => /^\{"(put|remove)":/.test(line)))
    return [
      errorDiagnostic(
        "state-journal-unsaved",
        "State is missing the changes of an interrupted run",
        `${journal} records changes that Conn3x applied but has not saved in the state. This run would repeat them, including commands. Run "conn3x plan" in this directory, which saves the changes without modifying any host. Then run this command again.`,
      ),
    ];
  if (!lines.some((line) => /^\{"(begin|update)":/.test(line))) return [];
  return [
    warningDiagnostic(
      "state-journal-unfinished",
      "An earlier run was interrupted during a change",
      `${journal} lists changes that Conn3x started. If one of them reached its host, this run may not trigger the step's handlers. Run "conn3x apply" to finish those changes, or delete the file to dismiss this warning.`,
    ),
  ];
}

/** Returns the path of a local state, or the prefix of the local files of a remote state. */
async function findState(environment: EngineEnvironment): Promise<{ prefix?: string; path?: string }> {
  const directory = environment.TF_DATA_DIR || ".terraform";
  const workspace =
    environment.TF_WORKSPACE || (await readText(join(directory, "environment"))).trim() || "default";
  const recorded = await readJson<{
    backend?: { type?: string; config?: { path?: string | null; workspace_dir?: string | null } };
  }>(join(directory, "terraform.tfstate"));
  const { type = "local", config } = recorded?.backend ?? {};
  if (type !== "local") return { prefix: remoteStatePrefix(type, workspace) };
  return workspace === "default"
    ? { path: config?.path || "terraform.tfstate" }
    : { path: join(config?.workspace_dir || "terraform.tfstate.d", workspace, "terraform.tfstate") };
}

const readText = (path: string): Promise<string> => readRegular(path).then(String, () => "");

const readJson = <T>(path: string): Promise<T | undefined> =>
  readText(path)
    .then((text) => JSON.parse(text) as T)
    .catch(() => undefined);
