/**
 * @module Reads and writes saved plans. A saved plan contains the provider's responses during planning, the options of
 * the run, and the identity of the state and the configuration. Applying it recomputes the plan from those responses,
 * which reproduces the reviewed changes exactly. The plan is rejected if any of its inputs has changed.
 *
 * The file is gzip-compressed JSON. It contains sensitive values, so only its owner can read it, and it can be encrypted.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import type { Configuration } from "../../compiler/index.ts";
import { providerSchema, version } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence, systemErrorText } from "../../diagnostics/system-error.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import type { FileDiffsByObject } from "../plan/saved-file-diffs.ts";
import type { Plan } from "../plan.ts";
import type { RunFilterOptions } from "../select/selection-options.ts";
import { BackendError } from "../state/state-backend.ts";
import type { StateVersionIdentity } from "../state/store.ts";
import type { SavedPlanVariables } from "./ephemeral-inputs.ts";
import { type RecordedResponse, stalePlanError } from "./provider-recording.ts";

/** The options with which a saved plan was created. */
export interface SavedPlanOptions extends RunFilterOptions, SavedPlanVariables {
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  readonly replace: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether `-drift-only` has created the plan. */
  readonly repairsOnly?: boolean | undefined;
}

export interface SavedPlan {
  /** Identifies the state that the plan was created from, so that a stale plan can be detected. */
  readonly state: StateVersionIdentity;
  readonly workspace: string;
  readonly configuration: string;
  readonly options: SavedPlanOptions;
  /** The time at which the plan was created. `plantimestamp()` returns the same time during the apply. */
  readonly planTime: Date;
  readonly answers: readonly RecordedResponse[];
  /** The diffs as they were shown. They cannot be recomputed, because the responses omit the content of the files. */
  readonly fileDiffs?: FileDiffsByObject;
}

/** Returns the checksums of all plug-in programs as one string, which is empty if no plug-ins are loaded. */
export const pluginChecksums = (): string =>
  [...providerSchema.resources.values()]
    .flatMap(({ checksum }) => checksum ?? [])
    .sort()
    .join();

/**
 * Returns a SHA-256 hash that covers all configuration files, including those in child modules, and the plug-in
 * checksums. It is used to detect a stale plan.
 */
export function configurationDigest(configuration: Configuration): string {
  const hash = createHash("sha256");
  const add = ({ files, modules }: Configuration): void => {
    for (const { name, text } of files) hash.update(JSON.stringify([name, text]));
    for (const module of modules.values()) if (module.configuration !== undefined) add(module.configuration);
  };
  add(configuration);
  return hash.update(pluginChecksums()).digest("hex");
}

/** Converts between the content of a plan and its file. Both functions throw a `BackendError`. */
export interface PlanEncryption {
  encrypt(content: Buffer): Promise<Buffer>;
  decrypt(file: Buffer, path: string): Promise<Buffer>;
}

/** Writes a plan file. Returns the errors, or an empty list on success. */
export async function writeSavedPlan(
  path: string,
  plan: SavedPlan,
  encryption?: PlanEncryption,
): Promise<readonly Diagnostic[]> {
  const variables = plan.options.variables.map(({ range: _, ...variable }) => variable);
  const options = { ...plan.options, variables };
  const body = { ...plan, options, planTime: plan.planTime.toISOString() };
  try {
    const text = JSON.stringify({ conn3x_plan: version, sha256: computeChecksum(body), ...body });
    if (Buffer.byteLength(text) > maxPlanBytes) return [planTooLargeError(path)];
    const content = await promisify(gzip)(text);
    await replaceFile(path, (await encryption?.encrypt(content)) ?? content, { mode: 0o600 });
    return [];
  } catch (error) {
    if (error instanceof BackendError) return [error.diagnostic];
    // The text would be longer than a string can be.
    if (error instanceof RangeError) return [planTooLargeError(path)];
    return [
      errorDiagnostic(
        "plan-write-failed",
        "Failed to write plan file",
        `${path}: ${systemErrorSentence(error)}`,
      ),
    ];
  }
}

const planTooLargeError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-write-failed",
    "Failed to write plan file",
    `${path}: The plan exceeds the limit of ${maxPlanBytes / 2 ** 20} MiB before compression. Save plans for fewer hosts with -limit, or apply without a plan file.`,
  );

export type ReadSavedPlanResult =
  | { readonly plan: SavedPlan; readonly problem?: undefined }
  | { readonly plan?: undefined; readonly problem: Diagnostic };

/** Reads a plan file and verifies its version and checksum. Failures are returned as a diagnostic. */
export async function readSavedPlan(path: string, encryption?: PlanEncryption): Promise<ReadSavedPlanResult> {
  let bytes: Buffer;
  try {
    bytes = await readRegular(path);
    bytes = (await encryption?.decrypt(bytes, path)) ?? bytes;
  } catch (error) {
    if (error instanceof BackendError) return { problem: error.diagnostic };
    return {
      problem: errorDiagnostic(
        "plan-read-failed",
        "Failed to read plan file",
        `${path}: ${systemErrorText(error)}. To create a plan file, run "conn3x plan -out=FILE".`,
      ),
    };
  }
  const json = await decompressPlan(bytes);
  if (json === "too large") {
    const detail = `The file exceeds the limit of ${maxPlanBytes / 2 ** 20} MiB when decompressed.`;
    return { problem: invalidPlanError(path, detail) };
  }
  if (bytes.subarray(0, 2).toString("latin1") === "PK")
    return {
      problem: invalidPlanError(
        path,
        "The plan was created by OpenTofu or Terraform. Use -engine=tofu or -engine=terraform.",
      ),
    };
  if (json === undefined && bytes.includes('"encrypted_data"'))
    return {
      problem: invalidPlanError(
        path,
        "The plan is encrypted, but no encryption settings for plans were found. Add the encryption block with which the plan was created, or set TF_ENCRYPTION.",
      ),
    };
  if (json?.conn3x_plan === undefined)
    return { problem: invalidPlanError(path, 'The file was not created by "conn3x plan -out".') };
  if (json.conn3x_plan !== version) return { problem: planVersionError(path) };
  const { conn3x_plan: _, sha256, ...body } = json;
  if (sha256 !== computeChecksum(body))
    return {
      problem: invalidPlanError(
        path,
        "The file was corrupted or edited after it was written. Create a new plan.",
      ),
    };
  return { plan: { ...body, planTime: new Date(body.planTime) } };
}

/** Returns the error for a plan file of another release, which may apply the same plan differently. */
export const planVersionError = (path: string): Diagnostic =>
  invalidPlanError(path, "The plan was created by a different version of Conn3x. Create a new plan.");

/** Computes the checksum that detects corruption or edits in a plan file. */
const computeChecksum = (body: object): string =>
  createHash("sha256").update(JSON.stringify(body)).digest("hex");

/** The JSON structure of a plan file. */
type PlanFile = SavedPlan & { readonly conn3x_plan?: string; readonly sha256?: string };

/**
 * The maximum decompressed size of a plan file, in bytes. It guards against decompression bombs, and far exceeds the
 * size of a plan for thousands of hosts.
 */
const maxPlanBytes = 256 * 2 ** 20;

async function decompressPlan(bytes: Buffer): Promise<PlanFile | "too large" | undefined> {
  try {
    return JSON.parse((await promisify(gunzip)(bytes, { maxOutputLength: maxPlanBytes })).toString("utf8"));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE" ? "too large" : undefined;
  }
}

const invalidPlanError = (path: string, detail: string): Diagnostic =>
  errorDiagnostic("invalid-saved-plan", `Invalid plan file ${path}`, detail);

export const workspaceMismatchError = (planned: string, selected: string): Diagnostic =>
  errorDiagnostic(
    "plan-workspace-mismatch",
    "Plan belongs to another workspace",
    `The plan was created in the workspace "${planned}", but the workspace "${selected}" is selected. To apply the plan, set TF_WORKSPACE=${planned}.`,
  );

/** Returns an error if the workspace, the configuration or the state has changed since a saved plan was created. */
export function checkStaleness(
  plan: SavedPlan,
  state: StateVersionIdentity,
  configuration: Configuration,
  workspace: string,
): readonly Diagnostic[] {
  if (plan.workspace !== workspace) return [workspaceMismatchError(plan.workspace, workspace)];
  if (configurationDigest(configuration) !== plan.configuration)
    return [stalePlanError("The configuration has changed since the plan was created.")];
  const { lineage, serial, hash } = plan.state;
  if (lineage === state.lineage && serial === state.serial && hash === state.hash) return [];
  return [
    stalePlanError(
      lineage === state.lineage
        ? `The state has changed since the plan was created: its serial was ${serial} and is now ${state.serial}.`
        : "The plan was created from a different state.",
    ),
  ];
}
