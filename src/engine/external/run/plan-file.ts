/**
 * @module Saves and reads the plan files of external engines. A saved plan keeps the engine's format, so the engine can
 * also show and apply it directly. The file is a ZIP archive, and Conn3x stores its own metadata in an additional
 * entry.
 */
import { unescape as percentDecode } from "node:querystring";
import { version } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence, systemErrorText } from "../../../diagnostics/system-error.ts";
import { readRegular } from "../../../platform/files/read-regular.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { isZip, readZipEntry, withZipEntry } from "../../../platform/files/zip.ts";
import type { Plan } from "../../plan.ts";
import { planVersionError } from "../../saved/saved-plan.ts";
import type { SavedSideChannelData } from "../provider/provider-side-channel.ts";
import type { PlanMetadata } from "./run-engine.ts";

const entryName = "conn3x.json";

type StoredMetadata = SavedPlanMetadata & { readonly version: string };

/** The metadata that Conn3x adds to an engine's plan file. */
export interface SavedPlanMetadata extends PlanMetadata {
  readonly log: SavedSideChannelData;
  /**
   * The checksums of the Conn3x plugins at plan time. They are stored here because the engine verifies only the
   * provider's checksum.
   */
  readonly plugins?: string;
  /** The selected workspace. The engines apply a plan in any workspace if neither workspace has a state yet. */
  readonly workspace?: string;
  /** Set if the plan was created with `-adopt`. */
  readonly adopts?: true;
  /** With `-adopt`, the addresses of `-replace`. The commands among them run instead of being recorded. */
  readonly replace?: readonly string[];
}

export type ReadEnginePlanResult =
  /** `facts` is undefined if the plan is encrypted or was created without Conn3x. `workspace` is undefined only in the second case. */
  | {
      readonly facts: SavedPlanMetadata | undefined;
      readonly workspace?: string | undefined;
      readonly problem?: undefined;
    }
  | { readonly facts?: undefined; readonly workspace?: undefined; readonly problem: Diagnostic };

/**
 * Copies the engine's plan file to `path` and adds Conn3x's metadata. Only the owner can read the copy, because it
 * contains values in clear text.
 *
 * @returns an error if the file cannot be copied, and otherwise an empty list
 */
export async function saveEnginePlan(
  from: string,
  path: string,
  facts: SavedPlanMetadata,
): Promise<readonly Diagnostic[]> {
  try {
    const plan = await readRegular(from);
    if (facts.adopts && !isZip(plan)) return [encryptedOnboardingError];
    const text = JSON.stringify({ version, ...facts, diagnostics: facts.diagnostics.map(withoutRange) });
    // An encrypted plan is not a ZIP archive, and the other metadata would expose values in clear text.
    const file = withZipEntry(plan, entryName, Buffer.from(text)) ?? addWorkspace(plan, facts.workspace);
    await replaceFile(path, file, { mode: 0o600 });
    return [];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return [
      errorDiagnostic(
        "plan-write-failed",
        "Failed to write plan file",
        `${path}: ${systemErrorSentence(error)}`,
      ),
    ];
  }
}

const encryptedOnboardingError = errorDiagnostic(
  "adopt-plan-not-savable",
  "Cannot save an encrypted plan with -adopt",
  'An encrypted plan file of OpenTofu cannot store the decisions of -adopt, so applying it would run every handler and command. Run "conn3x apply -adopt" without a plan file.',
);

/** Adds the workspace to an encrypted plan, which is a JSON object. OpenTofu ignores members that it does not define. */
const addWorkspace = (plan: Buffer, workspace: string | undefined): Buffer =>
  workspace === undefined || plan.toString("utf8", 0, 2) !== '{"'
    ? plan
    : Buffer.concat([
        Buffer.from(`{"conn3x_workspace":"${encodeURIComponent(workspace)}",`),
        plan.subarray(1),
      ]);

/** Returns the workspace that {@link addWorkspace} added. */
function readWorkspace(plan: Buffer): string | undefined {
  const [, name] = /^\{"conn3x_workspace":"([^"]*)",/.exec(plan.toString("utf8", 0, 4096)) ?? [];
  return name && percentDecode(name);
}

/** Removes the source range from a diagnostic, because the file may change before the saved plan is read. */
const withoutRange = ({ range: _, ...diagnostic }: Diagnostic): Diagnostic => diagnostic;

/**
 * Reads Conn3x's metadata from an engine's plan file. Returns a problem if the file is unreadable or was created by the
 * embedded engine or by another version of Conn3x.
 */
export async function readEnginePlan(path: string): Promise<ReadEnginePlanResult> {
  let file: Buffer;
  try {
    file = await readRegular(path);
  } catch (error) {
    return {
      problem: errorDiagnostic(
        "plan-read-failed",
        "Failed to read plan file",
        `${path}: ${systemErrorText(error)}. To create a plan file, run "conn3x plan -out=FILE".`,
      ),
    };
  }
  if (isEmbeddedPlan(file)) return { problem: embeddedPlanError(path) };
  if (!isZip(file)) return { facts: undefined, workspace: readWorkspace(file) };
  const facts = parseMetadata(readZipEntry(file, entryName));
  if (facts !== undefined && facts.version !== version) return { problem: planVersionError(path) };
  return { facts, workspace: facts?.workspace };
}

/** The gzip magic number, which identifies a plan file from the embedded engine. */
const gzipMagic = 0x1f8b;

/** Checks whether the embedded engine wrote a plan file. */
export const isEmbeddedPlan = (file: Buffer): boolean =>
  file.length > 1 && file.readUInt16BE(0) === gzipMagic;

function parseMetadata(entry: Buffer | undefined): StoredMetadata | undefined {
  if (entry === undefined) return undefined;
  try {
    const facts = JSON.parse(entry.toString("utf8")) as StoredMetadata;
    return isMode(facts.mode) ? facts : undefined;
  } catch {
    return undefined;
  }
}

const isMode = (mode: unknown): mode is Plan["mode"] =>
  mode === "normal" || mode === "destroy" || mode === "refresh-only";

const embeddedPlanError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-engine-mismatch",
    "Plan file was created by a different engine",
    `${path} was created by the embedded engine. Apply it without -engine, or create a new plan with the same -engine option.`,
  );
