/**
 * @module Finds the program of an external engine, checks its version, and builds its environment.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { askProgram, isNowhere } from "../../../platform/process/start.ts";

export interface EngineProgram {
  /** Name or path, as it is started. */
  readonly path: string;
  /** How it is called in messages. */
  readonly product: Product;
  /** `1.12.6` */
  readonly version: string;
}

export type Product = "OpenTofu" | "Terraform";

/** The oldest releases that the tests run with: major and minor number. */
const oldest: Readonly<Record<Product, readonly [number, number]>> = {
  OpenTofu: [1, 12],
  Terraform: [1, 11],
};

/** Finds the program and asks it who it is. */
export function findProgram(
  engine: string,
): { readonly program: EngineProgram } | { readonly problem: Diagnostic } {
  // Terraform would ask its maker for news and wait for the answer; attached providers have no part in this.
  const env = { ...questionEnvironment(), TF_REATTACH_PROVIDERS: undefined, CHECKPOINT_DISABLE: "1" };
  const ask = () => askProgram(engine, ["version"], { env, encoding: "utf8", timeout: longestAnswer });
  const first = ask();
  // On a terminal ^C goes to it, too. What it means for this command is for the command to say.
  const { error, status, stdout, stderr } = first.signal === "SIGINT" ? ask() : first;
  if (error !== undefined) return { problem: cannotStart(engine, error) };
  const found = /^(?<product>OpenTofu|Terraform) v(?<version>(?<major>\d+)\.(?<minor>\d+)\S*)/m.exec(stdout);
  if (status !== 0 || found?.groups === undefined)
    return { problem: unknownProgram(engine, stdout + stderr) };
  const product = found.groups.product as Product;
  const version = found.groups.version!;
  const [major, minor] = oldest[product];
  const [itsMajor, itsMinor] = [Number(found.groups.major), Number(found.groups.minor)];
  if (itsMajor < major || (itsMajor === major && itsMinor < minor)) {
    return { problem: tooOld(engine, product, version) };
  }
  if (product === "Terraform" && process.env.TF_ENCRYPTION?.trim()) return { problem: cannotEncrypt };
  return { program: { path: engine, product, version } };
}

/** Milliseconds that a program gets to print its version. */
const longestAnswer = 30_000;

function cannotStart(engine: string, error: NodeJS.ErrnoException): Diagnostic {
  const missing = isNowhere(engine, error);
  const where = engine.includes("/") ? "" : " on the PATH";
  const why = missing
    ? `The program ${engine} was not found${where}.`
    : `${engine}: ${systemErrorSentence(error)}`;
  return errorDiagnostic(
    missing ? "engine-not-found" : "engine-start-failed",
    missing ? "Engine not found" : "Failed to start engine",
    `${why} Install OpenTofu or Terraform, specify its path with -engine=PATH, or omit -engine to use the embedded engine.`,
  );
}

const cannotEncrypt: Diagnostic = errorDiagnostic(
  "unsupported-state-encryption",
  "Unsupported state encryption",
  "The environment variable TF_ENCRYPTION configures encryption, but Terraform ignores it and stores states and plans in clear text. Nothing was changed. Use -engine=tofu, or unset the variable if this state does not need encryption.",
);

const unknownProgram = (engine: string, output: string): Diagnostic =>
  errorDiagnostic(
    "unknown-engine",
    "Unknown engine",
    `${engine} is neither OpenTofu nor Terraform. Its version output was ${JSON.stringify(output.trim().slice(0, 200))}. Set -engine to tofu, terraform or the path of one of these programs.`,
  );

const tooOld = (engine: string, product: Product, version: string): Diagnostic =>
  errorDiagnostic(
    "engine-too-old",
    `${product} is too old`,
    `${engine} is version ${version}, but Conn3x requires ${product} ${oldest[product].join(".")} or later. Install a newer version.`,
  );

/** The engine asks nothing, and gives no advice on its own commands. */
const quiet = { TF_INPUT: "0", TF_IN_AUTOMATION: "1" };

/** @param more the attached provider's */
export const engineEnvironment = (more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
  ...process.env,
  ...quiet,
  ...more,
});

/**
 * {@link engineEnvironment} for a command whose output a program reads, without the arguments that the user has for all
 * commands: `TF_CLI_ARGS=-input=false` is for those that plan and apply, and others refuse it.
 *
 * @param more the attached provider's
 */
export const questionEnvironment = (more?: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(engineEnvironment(more)).filter(([name]) => !/^TF_CLI_ARGS(?:_|$)/.test(name)),
  );
