/**
 * @module Stores the backend settings from `init` in `.conn3x/backend.json` for later commands. Only the owner can read
 * the file, because it may contain credentials.
 */
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence, systemErrorText } from "../../../diagnostics/system-error.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { rmSync } from "../../../platform/files/write.ts";
import { isJsonObject } from "../../../values/json/json-tree.ts";
import { readTextIfExists } from "../read-state-file.ts";
import type { BackendSettingValues } from "./settings.ts";
import { localDirectory } from "./state-server.ts";

/** The backend configuration that `init` last recorded. */
export interface SavedBackendConfig {
  readonly type: string;
  /** The settings from the `backend` block. */
  readonly block: BackendSettingValues;
  /** The settings from `-backend-config` options. */
  readonly given: BackendSettingValues;
}

const path = `${localDirectory}/backend.json`;

const version = 1;

export type ReadBackendConfigResult =
  | { readonly record: SavedBackendConfig | undefined; readonly problem?: undefined }
  | { readonly record?: undefined; readonly problem: Diagnostic };

/** Reads the backend settings that `conn3x init` saved. `record` is undefined if the file does not exist. */
export async function readRecord(): Promise<ReadBackendConfigResult> {
  try {
    const text = await readTextIfExists(path);
    if (text === undefined) return { record: undefined };
    const { version: written, type, block, given } = JSON.parse(text);
    if (written === version && typeof type === "string") return { record: { type, block, given } };
    return { problem: unreadableRecordError("the file was written by a different version of Conn3x") };
  } catch (error) {
    return {
      problem: unreadableRecordError(
        error instanceof SyntaxError ? "the file is corrupt" : systemErrorText(error),
      ),
    };
  }
}

/**
 * Saves the backend settings for later commands. If the state is local, pass undefined to delete any previously saved
 * settings.
 */
export async function writeRecord(record: SavedBackendConfig | undefined): Promise<readonly Diagnostic[]> {
  try {
    if (record === undefined) rmSync(path, { force: true });
    else {
      makeDirectory(localDirectory);
      await replaceFile(path, `${JSON.stringify({ version, ...record }, undefined, 2)}\n`, { mode: 0o600 });
    }
    return [];
  } catch (error) {
    return [
      errorDiagnostic(
        "backend-record-write-failed",
        "Failed to save backend settings",
        `${path}: ${systemErrorSentence(error)}`,
      ),
    ];
  }
}

/**
 * Reads the backend that `tofu init` or `terraform init` recorded. Its settings include those of `-backend-config`.
 * Returns undefined if the record is missing or unreadable, which the engine reports itself.
 */
export async function readEngineRecord(
  environment: NodeJS.ProcessEnv,
): Promise<{ readonly type: string; readonly settings: BackendSettingValues } | undefined> {
  try {
    const text = await readTextIfExists(join(environment.TF_DATA_DIR || ".terraform", "terraform.tfstate"));
    // The engine records an unset setting as null.
    const { type, config } = JSON.parse(text ?? "{}", (_name, value) => value ?? undefined).backend;
    return typeof type === "string" && isJsonObject(config)
      ? { type, settings: config as BackendSettingValues }
      : undefined;
  } catch {
    return undefined;
  }
}

const unreadableRecordError = (reason: string): Diagnostic =>
  errorDiagnostic(
    "backend-record-read-failed",
    "Failed to read saved backend settings",
    `${path}: ${reason}. Run "conn3x init -reconfigure" to recreate the file.`,
  );
