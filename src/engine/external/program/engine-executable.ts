/** @module Finds the OpenTofu or Terraform executable, checks its version, and builds its environment variables. */

import type { ExecFileException } from "node:child_process";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { isProgramMissing, runProgram } from "../../../platform/process/start.ts";

export interface EngineExecutable {
  /** The name or path that is used to start the program. */
  readonly path: string;
  /** The product name to use in messages. */
  readonly product: EngineProductName;
  /** The program's version, such as `1.12.6`. */
  readonly version: string;
}

export type EngineProductName = "OpenTofu" | "Terraform";

/** The minimum major and minor version of each engine. These are the oldest releases that the tests cover. */
const minimumVersions: Readonly<Record<EngineProductName, readonly [number, number]>> = {
  OpenTofu: [1, 11],
  Terraform: [1, 11],
};

/**
 * Runs the `version` command to identify an OpenTofu or Terraform executable. Returns an error if the executable is
 * missing, unrecognised or too old. Terraform is also rejected if `TF_ENCRYPTION` is set, because it cannot encrypt the
 * state.
 */
export async function findProgram(
  engine: string,
): Promise<{ readonly program: EngineExecutable } | { readonly problem: Diagnostic }> {
  const first = await queryVersion(engine).catch(toFailedOutput);
  // Ctrl-C on a terminal also kills this child process. Retry, and leave it to the calling command to handle the
  // interrupt.
  const output = first?.error?.signal === "SIGINT" ? await queryVersion(engine) : first;
  if (output === undefined)
    return { problem: versionFailureError(engine, `did not finish within ${versionTimeout / 1000} seconds`) };
  const { error, stdout, stderr } = output;
  if (error?.syscall !== undefined)
    return { problem: startFailureError(engine, error as NodeJS.ErrnoException) };
  // The wrapper of a version manager fails in this way if the selected version is not installed.
  if (typeof error?.code === "number") {
    const outcome = `exited with status ${error.code}. ${describeOutput(stdout + stderr)}`;
    return { problem: versionFailureError(engine, outcome) };
  }
  const found = /^(?<product>OpenTofu|Terraform) v(?<version>(?<major>\d+)\.(?<minor>\d+)\S*)/m.exec(stdout);
  if (error !== null || found?.groups === undefined)
    return { problem: unknownProgramError(engine, stdout + stderr) };
  const product = found.groups.product as EngineProductName;
  const version = found.groups.version!;
  const [major, minor] = minimumVersions[product];
  const [actualMajor, actualMinor] = [Number(found.groups.major), Number(found.groups.minor)];
  if (actualMajor < major || (actualMajor === major && actualMinor < minor)) {
    return { problem: outdatedVersionError(engine, product, version) };
  }
  if (product === "Terraform" && process.env.TF_ENCRYPTION?.trim())
    return { problem: unsupportedEncryptionError };
  return { program: { path: engine, product, version } };
}

/** The timeout for the engine's `version` command, in milliseconds. */
const versionTimeout = 30_000;

interface VersionOutput {
  readonly error: ExecFileException | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Starts the `version` command at once, so that the caller can do other work before it awaits the result.
 *
 * @returns undefined if the command times out
 */
function queryVersion(engine: string): Promise<VersionOutput | undefined> {
  // Disable Terraform's online update check, which would delay the command. `version` does not need any providers.
  const env = { ...queryEnvironment(), TF_REATTACH_PROVIDERS: undefined, CHECKPOINT_DISABLE: "1" };
  return new Promise((resolve) => {
    const child = runProgram(engine, ["version"], { env }, (error, stdout, stderr) =>
      resolve({ error, stdout, stderr }),
    );
    child.stdin?.end();
    const giveUp = (): void => {
      resolve(undefined);
      child.kill("SIGKILL");
      for (const stream of child.stdio) stream?.destroy();
    };
    // The timeout starts after the caller's work, during which the output cannot be read.
    queueMicrotask(() => {
      const timer = setTimeout(giveUp, versionTimeout).unref();
      child.on("close", () => clearTimeout(timer));
    });
  });
}

/** Returns the errors that Node.js throws instead of reporting them later, such as `ENOTDIR`, as a failed command. */
function toFailedOutput(error: ExecFileException): VersionOutput {
  if (error.syscall === undefined) throw error;
  return { error, stdout: "", stderr: "" };
}

const versionFailureError = (engine: string, outcome: string): Diagnostic =>
  errorDiagnostic(
    "engine-start-failed",
    "Failed to start engine",
    `"${engine} version" ${outcome}. Check the installation of ${engine}, or omit -engine to use the embedded engine.`,
  );

const describeOutput = (output: string): string =>
  `Its version output was ${JSON.stringify(output.trim().slice(0, 200))}`;

function startFailureError(engine: string, error: NodeJS.ErrnoException): Diagnostic {
  const missing = isProgramMissing(engine, error);
  const where = engine.includes("/") ? "" : " on the PATH";
  const cause = missing
    ? `The program ${engine} was not found${where}.`
    : `${engine}: ${systemErrorSentence(error)}`;
  return errorDiagnostic(
    missing ? "engine-not-found" : "engine-start-failed",
    missing ? "Engine not found" : "Failed to start engine",
    `${cause} Install OpenTofu or Terraform, specify its path with -engine=PATH, or omit -engine to use the embedded engine.`,
  );
}

const unsupportedEncryptionError: Diagnostic = errorDiagnostic(
  "unsupported-state-encryption",
  "Unsupported state encryption",
  "The environment variable TF_ENCRYPTION configures encryption, but Terraform ignores it and stores states and plans in clear text. Nothing was changed. Use -engine=tofu, or unset the variable if this state does not need encryption.",
);

const unknownProgramError = (engine: string, output: string): Diagnostic =>
  errorDiagnostic(
    "unknown-engine",
    "Unknown engine",
    `${engine} is neither OpenTofu nor Terraform. ${describeOutput(output)}. Set -engine to tofu, terraform or the path of one of these programs.`,
  );

const outdatedVersionError = (engine: string, product: EngineProductName, version: string): Diagnostic =>
  errorDiagnostic(
    "engine-too-old",
    `${product} is too old`,
    `${engine} is version ${version}, but Conn3x requires ${product} ${minimumVersions[product].join(".")} or later. Install a newer version.`,
  );

/** The environment variables that disable the engine's prompts and its suggestions for commands to run next. */
const automationVariables = { TF_INPUT: "0", TF_IN_AUTOMATION: "1" };

/**
 * Builds the environment for a non-interactive engine command.
 *
 * @param providerVariables the environment variables that attach the Conn3x provider
 */
export const engineEnvironment = (providerVariables: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
  ...process.env,
  ...automationVariables,
  ...providerVariables,
});

/**
 * Builds the environment for a read-only command whose output Conn3x parses. The `TF_CLI_ARGS` variables are removed,
 * because they often contain options for `plan` and `apply`, such as `-input=false`, that other commands reject.
 *
 * @param providerVariables the environment variables that connect OpenTofu or Terraform to the Conn3x provider
 */
export const queryEnvironment = (providerVariables?: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(engineEnvironment(providerVariables)).filter(
      ([name]) => !/^TF_CLI_ARGS(?:_|$)/.test(name),
    ),
  );
