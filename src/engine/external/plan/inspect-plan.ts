/** @module Reads a finished plan of OpenTofu or Terraform without applying it or contacting a host. */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { isZip } from "../../../platform/files/zip.ts";
import { mayStartPrograms } from "../../../platform/process/start.ts";
import { tryParseJson } from "../../../values/json/json-text.ts";
import { fieldOf, type Json } from "../../../values/json/json-tree.ts";
import type { PlanInspectionResult, Project } from "../../engine.ts";
import { hasSupportedFormatVersion } from "../../json/plan-values.ts";
import { type EngineSessionOptions, openSession } from "../program/engine-session.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { isEmbeddedPlan } from "../run/plan-file.ts";
import { convertEnginePlan, type PlanMetadata, readPlanJson } from "../run/run-engine.ts";
import { reviewSavedPlan } from "./review-engine-plan.ts";
import { loadKnownConfiguration } from "./static-configuration.ts";

type PlanSource = Pick<Project, "configuration" | "variables">;

/** Reads a plan. The output of `show -json` is read without starting the engine. */
export async function inspectPlan(
  options: EngineSessionOptions,
  project: PlanSource,
  path: string,
): Promise<PlanInspectionResult> {
  let content: Buffer;
  try {
    content = readRegularSync(path, { pipes: true });
  } catch (error) {
    const detail = `${path}: ${systemErrorSentence(error)} To create a plan file, run "tofu plan -out=FILE".`;
    return { problems: [errorDiagnostic("plan-read-failed", "Failed to read plan file", detail)] };
  }
  if (isEmbeddedPlan(content)) return { problems: [embeddedPlanError(path)] };
  const json = isZip(content) ? undefined : tryParseJson(new TextDecoder().decode(content));
  // A plan file is a ZIP archive, except that OpenTofu wraps an encrypted plan in JSON.
  if (!isZip(content) && fieldOf(json, "encrypted_data") === undefined)
    return inspectPlanJson(json, project, path);
  return mayStartPrograms()
    ? inspectPlanFile(options, project, path)
    : { problems: [engineNotAllowedError(path)] };
}

/**
 * Reads a binary plan file with the engine's `show -json`. It never runs `init`, which could change the dependency lock
 * file and make the engine reject the plan.
 *
 * The metadata that Conn3x adds to a saved plan is ignored. The engine applies the plan without reading that entry, so
 * a forged entry could hide changes from the analyzers.
 */
async function inspectPlanFile(
  options: EngineSessionOptions,
  project: PlanSource,
  path: string,
): Promise<PlanInspectionResult> {
  const opened = await openSession(options, { reads: false, isInit: true });
  if (opened.session === undefined) return { problems: opened.problems };
  await using session = opened.session;
  const { json, problems } = await session.attached.withoutHosts(() =>
    readPlanJson(session.engine, path, "normal"),
  );
  if (problems === undefined) return inspectPlanJson(json, project, path);
  return { problems: problems.map((one) => suggestOtherEngine(one, session.engine.program.product)) };
}

/**
 * Converts the output of `show -json` for a plan file.
 *
 * @param path the name of the file, for error messages
 */
function inspectPlanJson(
  json: Json | undefined,
  { configuration, variables }: PlanSource,
  path: string,
): PlanInspectionResult {
  if (!hasSupportedFormatVersion(json) || fieldOf(json, "planned_values") === undefined)
    return { problems: [invalidPlanError(path)] };
  // A failed plan lacks the changes that the engine did not reach, so it would pass checks that the real plan fails.
  if (fieldOf(json, "errored") === true) return { problems: [failedPlanError(path)] };
  const isPartial = fieldOf(json, "complete") === false;
  const metadata: PlanMetadata = { mode: "normal", isPartial, refresh: true, diagnostics: [] };
  const log = createProviderLog();
  const { loaded } = loadKnownConfiguration(configuration, variables);
  return { plan: reviewSavedPlan(convertEnginePlan(json, metadata, log, loaded), log, loaded) };
}

/** Adds a next step to a failure of `show -json`, because each engine can read only its own plan files. */
function suggestOtherEngine(problem: Diagnostic, product: string): Diagnostic {
  const [other, option] = product === "Terraform" ? ["OpenTofu", "tofu"] : ["Terraform", "terraform"];
  return { ...problem, detail: `${problem.detail}\n\nIf ${other} created this plan, use -engine=${option}.` };
}

const embeddedPlanError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-engine-mismatch",
    "Plan file was created by a different engine",
    `${path} was created by the embedded engine. Pass the output of "conn3x show -json ${path}" instead.`,
  );

const engineNotAllowedError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-requires-engine",
    "Plan file requires its engine",
    `Only OpenTofu or Terraform can read ${path}, but -no-exec and -untrusted forbid starting them. Pass the output of "tofu show -json ${path}" instead.`,
  );

const invalidPlanError = (path: string): Diagnostic =>
  errorDiagnostic(
    "invalid-plan-json",
    "Invalid JSON plan",
    `${path} is not a complete plan in the format of "show -json". Create one with "tofu plan -out=tfplan" and "tofu show -json tfplan". The output of "plan -json" is a log, and "show -json" without a file prints the state.`,
  );

const failedPlanError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-errored",
    "Cannot check a failed plan",
    `The engine reported errors while it created ${path}, so the plan is incomplete. Fix those errors and plan again.`,
  );
