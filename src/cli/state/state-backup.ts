/** @module Implements `conn3x state backup`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { BackendError, encodeBackup, ignoreInGit } from "../../engine/index.ts";
import { open, rm } from "../../platform/files/write.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { createStateRequest } from "../engine-requests.ts";

const defaultPrefix = "terraform.tfstate";
const subject = "A backup of the Conn3x state";

/** Writes the state, including the changes in its journal, to a new file. */
export async function runStateBackup(context: CommandContext<StateOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const [given] = args;
  const time = new Date().toISOString().replace(/[-:.]/g, "");
  const path = given ?? `${defaultPrefix}.${engine.workspace()}-${time}.backup`;
  const problem = await writeBackup(context, path);
  if (problem !== undefined) {
    terminal.report([problem]);
    return 1;
  }
  if (given !== undefined) await ignoreInGit(given, subject);
  else await ignoreInGit(defaultPrefix, subject, { listFiles: (prefix) => [`${prefix}.*.backup`] });
  terminal.out(`Saved the state to ${path}. To restore it, use "conn3x state push".\n`);
  return 0;
}

async function writeBackup(
  context: CommandContext<StateOption>,
  path: string,
): Promise<Diagnostic | undefined> {
  const request = createStateRequest(context);
  const { file, problem } = await context.engine.readState(request);
  if (file === undefined) return problem;
  if (file.lineage === "") return backupError("No state exists yet. Check the backend and the workspace.");
  try {
    const inputs = { configuration: await request.loadConfiguration(), variables: request.loadVariables };
    await createPrivateFile(path, await encodeBackup(file, inputs));
    return undefined;
  } catch (error) {
    if (error instanceof BackendError) return explainEncryptionProblem(error.diagnostic);
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    if (code === "EEXIST")
      return backupError(`${path} already exists. Choose another name, or omit the name.`);
    return backupError(`Could not write ${path}: ${systemErrorSentence(error)}`);
  }
}

/** Creates a file that only its owner can read. An earlier backup is never replaced, and a partial one is removed. */
async function createPrivateFile(path: string, content: Buffer | string): Promise<void> {
  await using file = await open(path, "wx", 0o600);
  try {
    await file.writeFile(content);
    await file.sync();
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  }
}

const explainEncryptionProblem = (problem: Diagnostic): Diagnostic =>
  problem.code === "unsupported-state-encryption"
    ? backupError(
        "Only OpenTofu supports the key provider of this state, so the copy cannot be encrypted. Copy the stored state with the backend's own tools instead.",
      )
    : problem;

const backupError = (detail: string): Diagnostic =>
  errorDiagnostic("state-backup-failed", "Failed to back up state", detail);
