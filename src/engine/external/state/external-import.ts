/**
 * @module Imports one object with an external engine, without creating a plan. It is the counterpart of the embedded
 * engine's `importInstance`.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { splitResourceAddress } from "../../../values/address.ts";
import { checkConfigured, parseImportTarget } from "../../embedded/import-instance.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import type { ImportTarget } from "../../plan/stored/imports.ts";
import { isConn3xType } from "../plan/instance-identities.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { commandFailureErrors } from "../program/engine-commands.ts";
import type { EngineExecutable } from "../program/engine-executable.ts";
import { type EngineSessionOptions, openSession } from "../program/engine-session.ts";
import { createPrepareStep } from "../program/prepare-working-directory.ts";
import { createProviderLog, type ProviderSideChannel } from "../provider/provider-side-channel.ts";
import type { SharedEngineCommandSettings } from "../run/run-engine.ts";
import { createImportSource } from "./import-ssh-settings.ts";

export interface ExternalImportOptions
  extends EngineSessionOptions,
    Omit<SharedEngineCommandSettings, "parallelism"> {
  /** The variable values, lowest precedence first. */
  readonly inputs: readonly VariableInput[];
  /** The address to import to, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly id: string;
}

/** Runs the engine's `import` and returns any errors and warnings. */
export async function importWithEngine(options: ExternalImportOptions): Promise<readonly Diagnostic[]> {
  const { configuration, inputs, address, id, statePath, lockTimeout } = options;
  const problems = new DiagnosticCollector();
  const target = parseImportTarget(options, problems);
  if (target === undefined) return problems.all;
  const { loaded } = loadKnownConfiguration(configuration, inputs);
  if (isConn3xTarget(target)) checkConfigured(target, loaded, problems);
  if (problems.failed) return problems.all;
  const recorder = createImportRecorder();
  const opened = await openSession(options, {
    prepare: createPrepareStep(options),
    reads: false,
    log: recorder.log,
    imports: () => createImportSource([target], loaded),
  });
  if (opened.session === undefined) return opened.problems;
  await using session = opened.session;
  const args = [
    "import",
    "-input=false",
    `-lock-timeout=${lockTimeout}ms`,
    ...session.engine.variableArguments,
    ...(statePath === undefined ? [] : [`-state=${statePath}`]),
    address,
    id,
  ];
  const { status, stderr } = await session.engine.run(args);
  const reported = recorder.warnings;
  if (status !== 0) return [...reported, ...commandFailureErrors(session, "import", { status, stderr })];
  return isConn3xTarget(target) && !recorder.isAsked()
    ? [...reported, nothingImportedError(session.engine.program)]
    : reported;
}

const isConn3xTarget = ({ resource }: ImportTarget): boolean =>
  isConn3xType(splitResourceAddress(resource).type);

/**
 * Records whether the provider received an import request, and which warnings it returned. Warnings are captured here
 * because only errors can be parsed from the output of `tofu import`.
 */
function createImportRecorder() {
  const log = createProviderLog();
  const warnings: Diagnostic[] = [];
  let requested = false;
  const watch: ProviderSideChannel["watch"] = (provider) => {
    const watched = log.watch(provider);
    return {
      ...watched,
      async importResource(type, id, login) {
        requested = true;
        const response = await watched.importResource(type, id, login);
        warnings.push(...response.diagnostics.filter(({ severity }) => severity === "warning"));
        return response;
      },
    };
  };
  return { log: { ...log, watch }, warnings, isAsked: () => requested };
}

const nothingImportedError = ({ product, path }: EngineExecutable): Diagnostic =>
  errorDiagnostic(
    "engine-import-failed",
    `${product} did not import the object`,
    `${path} import exited successfully, but it never sent an import request to the Conn3x provider.`,
  );
