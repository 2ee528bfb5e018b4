/**
 * @module Sets up OpenTofu or Terraform for one Conn3x command. It locates the executable, starts the Conn3x provider,
 * and creates a private temporary directory for plan files.
 */

import { join } from "node:path";
import {
  type Configuration,
  findDeclaredProviderSource,
  findTerraformCycles,
  isOverride,
  providerSource,
  qualifyProviderSource,
} from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { SessionPool } from "../../../host/ssh/index.ts";
import { makeRunDirectory } from "../../../platform/files/run-directory.ts";
import { keepHeapSmallWhileWaiting } from "../../../platform/v8/flags.ts";
import type { VariableCollector } from "../../encryption/static-scope.ts";
import type { VariableOption } from "../../engine.ts";
import { type AttachedProvider, attachProvider, type ProviderAttachOptions } from "../provider/attach.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { readStateText } from "../state/external-state.ts";
import type { ImportSshLookupInput } from "../state/import-ssh-settings.ts";
import type { RefreshSshResolverFactory } from "../state/instance-ssh-settings.ts";
import { type EngineStateInstance, parseStateInstances } from "../state/state-instances.ts";
import { createProgramRunner, type EngineCommandRunner } from "./engine-command-runner.ts";
import { type EngineExecutable, findProgram } from "./engine-executable.ts";
import { findPlainStateFile, hasRecordedAllModules } from "./local-directory.ts";
import { type DirectoryUpdate, initialise, needsInitialising } from "./prepare-working-directory.ts";
import { openVariablePipes } from "./variable-pipes.ts";

export interface EngineSessionOptions {
  /** The engine to run: `tofu`, `terraform` or the path of either program. */
  readonly engine: string;
  /** The configuration of the working directory. */
  readonly configuration: Configuration;
  /** The `-var` and `-var-file` options. The engine loads the values from all other sources itself. */
  readonly variables?: readonly VariableOption[];
  /** Collects the values of all variables, in case Conn3x has to decrypt the state or its journal. */
  readonly loadVariables?: VariableCollector;
  /** The SSH session pool for the whole command. The caller is responsible for closing it. */
  readonly sessions: SessionPool;
  /** The path of the state file, or undefined to use the engine's configured backend. */
  readonly statePath: string | undefined;
  /** Aborted by the first Ctrl-C. Running operations finish, but no new ones start. */
  readonly signal?: AbortSignal;
  /** Aborted by the second Ctrl-C. Running operations are abandoned. */
  readonly forceSignal?: AbortSignal;
}

/** An external engine that is ready to run commands with the Conn3x provider attached. */
export interface EngineSession extends AsyncDisposable {
  readonly engine: EngineCommandRunner;
  readonly attached: AttachedProvider;
  /** The warnings from preparing the working directory. */
  readonly warnings: readonly Diagnostic[];
  /** Returns the path of a file in the private temporary directory that holds plan files. */
  file(name: string): string;
  /** Stops the provider and deletes the temporary directory. SSH connections stay open. */
  close(): Promise<void>;
}

export type OpenEngineSessionResult =
  | { readonly session: EngineSession; readonly problems?: undefined }
  | { readonly session?: undefined; readonly problems: readonly Diagnostic[] };

/** Command-specific options for setting up OpenTofu or Terraform. */
export interface EngineSessionCommandOptions {
  /**
   * Computes the changes to the working directory while the version of the engine is being checked. The update runs
   * only if the engine is suitable.
   */
  readonly prepare?: () => DirectoryUpdate;
  /**
   * Whether the command refreshes resources. If so, the state is loaded in advance so that the reads can be batched per
   * host.
   */
  readonly reads: boolean;
  /** Returns the SSH connection settings to use for the refresh. Defaults to the settings stored in the state. */
  readonly logins?: RefreshSshResolverFactory;
  /** See {@link ProviderAttachOptions.wrapProvider}. */
  readonly wrapProvider?: ProviderAttachOptions["wrapProvider"];
  /**
   * Details that the provider recorded earlier, such as the reasons for the changes in a saved plan. New records are
   * added to it.
   */
  readonly log?: ProviderSideChannel;
  /** Whether the command itself runs the engine's `init`. If so, the automatic `init` is skipped. */
  readonly isInit?: boolean;
  /** Returns the resources to import and the SSH connection settings for their hosts. */
  readonly imports?: () => ImportSshLookupInput;
}

/**
 * The error for using an `encryption` block with Terraform. Terraform would reject the block in a `.tf` file, but it
 * silently ignores `.tofu` files and would store the state unencrypted.
 */
const ignoredEncryptionError = errorDiagnostic(
  "unsupported-state-encryption",
  "Unsupported state encryption",
  "The configuration contains an encryption block, but Terraform can store states and plans only in clear text. Nothing was changed. Use -engine=tofu, or remove the block if this state does not need encryption.",
);

/** Returns an error if the configuration may require encryption that Terraform would ignore. */
function checkEncryption(configuration: Configuration): Diagnostic | undefined {
  if (configuration.encryption !== undefined) return ignoredEncryptionError;
  // A `.tofu` override file with errors could hide an `encryption` block. Return the error here, because the `state`
  // commands otherwise ignore configuration errors.
  const isTofuOverride = (name: string): boolean => isOverride(name) && /\.tofu(?:\.json)?$/.test(name);
  return configuration.diagnostics.find(
    ({ severity, range }) => severity === "error" && range !== undefined && isTofuOverride(range.file.name),
  );
}

/**
 * Sets up OpenTofu or Terraform to run commands with the Conn3x provider. If the executable is missing or
 * initialisation fails, the errors are returned in `problems` instead of being thrown.
 */
export async function openSession(
  options: EngineSessionOptions,
  setup: EngineSessionCommandOptions,
): Promise<OpenEngineSessionResult> {
  const { configuration, engine, sessions, signal, forceSignal } = options;
  keepHeapSmallWhileWaiting();
  const [found, updateDirectory] = await Promise.all([findProgram(engine), setup.prepare?.()]);
  if ("problem" in found) return { problems: [found.problem] };
  const encryption = found.program.product === "Terraform" ? checkEncryption(configuration) : undefined;
  if (encryption !== undefined) return { problems: [encryption] };
  // Terraform would fail too, but its message does not name the remedy.
  const cycles =
    found.program.product === "Terraform" && setup.reads ? findTerraformCycles(configuration) : [];
  if (cycles.length > 0) return { problems: cycles.map((warning) => ({ ...warning, severity: "error" })) };
  const prepared = (await updateDirectory?.()) ?? [];
  if (hasErrors(prepared)) return { problems: prepared };
  const { program } = found;
  const { path: directory, remove } = await makeRunDirectory();
  let attached: AttachedProvider | undefined;
  // A third Ctrl-C exits this process immediately, which must not leave plan or state files behind.
  process.on("exit", remove);
  const pipes = openVariablePipes(options.variables ?? [], directory);
  const close = async (): Promise<void> => {
    pipes.close();
    await attached?.close();
    remove();
    process.off("exit", remove);
  };
  try {
    // Load the state in the background. The provider awaits it only when it refreshes a resource. In a new working
    // directory, the engine cannot pull the state until `init` has finished.
    let startPreload = (): void => undefined;
    const stored = new Promise<void>((resolve) => {
      startPreload = resolve;
    }).then(() => (setup.reads ? preloadStoredInstances(program, options).catch(() => []) : []));
    const { logins, log, imports, wrapProvider } = setup;
    const addresses = listProviderAddresses(configuration);
    attached = await attachProvider(directory, {
      sessions,
      addresses,
      stored,
      logins,
      log,
      imports,
      wrapProvider,
    });
    const runner = createProgramRunner({
      program,
      configuration,
      environment: attached.environment,
      variableArguments: pipes.args,
      isHostDiagnostic: attached.log.isHostDiagnostic,
      findUnsentFields: attached.findUnsentFields,
      signal,
      forceSignal,
    });
    const needsInit =
      setup.isInit !== true &&
      needsInitialising(configuration) &&
      !(await hasRecordedAllModules(configuration));
    const problems = [...pipes.problems, ...(needsInit ? await initialise(runner) : [])];
    if (hasErrors(problems)) {
      await close();
      return { problems };
    }
    startPreload();
    return {
      session: {
        engine: runner,
        attached,
        warnings: prepared,
        file: (name) => join(directory, name),
        close,
        [Symbol.asyncDispose]: close,
      },
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Lists the source addresses to attach the provider under. Remote modules and older states may use the default address,
 * and an address without a host belongs to a different registry in each engine.
 */
function listProviderAddresses(configuration: Configuration): readonly string[] {
  const source = findDeclaredProviderSource(configuration) ?? providerSource;
  return [
    providerSource,
    qualifyProviderSource(source),
    qualifyProviderSource(source, "registry.terraform.io"),
  ];
}

/**
 * Reads the resource instances from the state, so that the provider can refresh them in one batch per host. If this
 * fails, the refresh still works but is slower.
 */
async function preloadStoredInstances(
  program: EngineExecutable,
  options: EngineSessionOptions,
): Promise<readonly EngineStateInstance[]> {
  const statePath = options.statePath ?? findPlainStateFile(options.configuration);
  const { text = "" } = await readStateText({ ...options, statePath, program });
  return parseStateInstances(text);
}
