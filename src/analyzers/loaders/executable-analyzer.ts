/**
 * @module Loads analyzers that are standalone executables named `conn3x-analyzer-NAME`. Like other plug-in executables,
 * they are verified against the lock file before they are started.
 */

import { createMethod } from "../../platform/grpc/protobuf.ts";
import type { PluginLoadContext } from "../../plugins/plugin-opt-in.ts";
import { findProgram } from "../../plugins/program/discovery.ts";
import { resolvePinnedProgram } from "../../plugins/program/pin-checksums.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { type PluginProcess, startPlugin } from "../../plugins/program/plugin-process.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import {
  type AnalysisRequest,
  AnalyzerError,
  type LoadedAnalyzer,
  type LoadedRule,
  type RuleViolation,
} from "../loaded-analyzer.ts";
import { Analyzer } from "./analyzer.generated.ts";
import { builtInAnalyzers } from "./built-in-analyzers.ts";
import { booleanField, validateRules } from "./validation.ts";

const analyzerMethods = {
  getRules: createMethod(Analyzer.method.getRules, "refuse"),
  analyze: createMethod(Analyzer.method.analyze, "refuse"),
  analyzeResource: createMethod(Analyzer.method.analyzeResource, "refuse"),
};

/** The severity names, indexed by the values of the `Severity` enum in `proto/analyzer.proto`. */
const severities = ["error", "warning", "off"] as const;

/**
 * The maximum number of concurrent gRPC calls to an analyzer. The limit is low because an analyzer may process calls
 * one at a time, and queued calls could then time out before they start.
 */
const maxConcurrentCalls = 8;

/**
 * Starts an analyzer executable and fetches its list of rules.
 *
 * @param signal an abort signal that stops the process
 * @throws AnalyzerError if the executable cannot be started or returns invalid rules
 */
export async function loadProgramAnalyzer(
  name: string,
  context: PluginLoadContext,
  signal: AbortSignal,
): Promise<LoadedAnalyzer> {
  const program = `conn3x-analyzer-${name}`;
  // Check that the executable exists before checking that plug-ins are allowed. A misspelled built-in analyzer is then
  // reported as not found, instead of as a plug-in that needs permission.
  await findProgram(program, context).catch((error: unknown) =>
    rethrow(
      error,
      `The analyzer has no source and is not a built-in analyzer (${[...builtInAnalyzers.keys()].join(", ")}). `,
    ),
  );
  const plugin = await resolvePinnedProgram(program, context).then(startPlugin).catch(rethrow);
  try {
    const rules = await fetchRules(plugin);
    signal.throwIfAborted();
    signal.addEventListener("abort", () => void plugin.close(), { once: true });
    return {
      rules,
      analyze: (request) => analyze(plugin, rules, request).catch(rethrow),
      close: plugin.close,
    };
  } catch (error) {
    await plugin.close();
    return rethrow(error);
  }
}

function rethrow(error: unknown, before = ""): never {
  if (!(error instanceof PluginError)) throw error;
  throw new AnalyzerError(`${before}${error.diagnostic.summary}. ${error.diagnostic.detail}`);
}

async function fetchRules(plugin: PluginProcess): Promise<readonly LoadedRule[]> {
  const { rules } = await plugin.call(analyzerMethods.getRules, {});
  const described = rules.map(({ id, description, needsPlan, severity, help, deployment }) => ({
    id,
    description,
    needsPlan,
    severity: severities[severity] ?? severity,
    help: help || undefined,
    readsDocument: deployment,
  }));
  return validateRules(described, { readsDocument: booleanField });
}

async function analyze(
  plugin: PluginProcess,
  all: readonly LoadedRule[],
  { rules: enabledRules, resources, snapshot, settings }: AnalysisRequest,
): Promise<readonly RuleViolation[]> {
  const settingsJson = JSON.stringify(settings);
  const sendRequest = async (
    subject: object,
    instanceAddress?: string,
  ): Promise<readonly RuleViolation[]> => {
    const isWhole = instanceAddress === undefined;
    const rules = all
      .filter(({ id, readsDocument }) => readsDocument === isWhole && enabledRules.includes(id))
      .map(({ id }) => id);
    if (rules.length === 0) return [];
    const method = isWhole ? analyzerMethods.analyze : analyzerMethods.analyzeResource;
    const { violations } = await plugin.call(method, { json: JSON.stringify(subject), settingsJson, rules });
    return violations.map(({ rule, message, undecided, address: named, path }) => {
      const address = named || instanceAddress;
      return {
        rule,
        message,
        undecided,
        ...(address !== undefined && { address }),
        path: parseSettingPath(path),
      };
    });
  };
  const responses = await mapConcurrently(resources, maxConcurrentCalls, (one) =>
    sendRequest(one, one.address),
  );
  if (snapshot !== undefined) responses.push(await sendRequest(snapshot));
  return responses.flat();
}

const parseSettingPath = (steps: readonly string[]) =>
  steps.map((step) => (/^\d+$/.test(step) ? Number(step) : step));
