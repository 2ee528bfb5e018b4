/**
 * @module Implements `conn3x compile`, which translates `*.circuit.hcl` files into plain OpenTofu and Terraform
 * configuration.
 */

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import {
  type Configuration,
  checkOutputs,
  collectConfigurations,
  emitHcl,
  emitJson,
  emitTree,
  findEmbeddedOnlyFeatures,
  findRetiringCircuits,
  findTerraformCycles,
  type GeneratedFileAction,
  type GeneratedFileChanges,
  type GeneratedFilesInDirectory,
  loadConfiguration,
  packagesDirectory,
  planOutputs,
  relocateHeaderSource,
  removeOrphanedOutputs,
  writeOutputs,
} from "../../compiler/index.ts";
import { createProvider } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { validateHosts } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { findWorkingTree } from "../../platform/files/checkout-directories.ts";
import {
  grantAccess,
  isBoundaryError,
  isCheckoutUntrusted,
} from "../../platform/files/file-access-boundary.ts";
import { kinds } from "../../resources/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";

type CompileOption = BooleanOptionSpec<"check" | "module"> | SingleValueOptionSpec<"format" | "out">;

export async function runCompile({ terminal, options }: CommandContext<CompileOption>): Promise<ExitCode> {
  const configuration = await loadConfiguration(".", {
    kinds,
    mayBeEmpty: true,
    isModule: options.flag("module"),
  });
  // Skip diagnostics about hand-edited generated files here. They are reported with a more specific message when the
  // files are written.
  terminal.report(configuration.diagnostics.filter(({ code }) => code !== "generated-file-modified"));
  if (hasErrors(configuration.diagnostics)) return 1;
  const hostDiagnostics = [...validateCircuitHosts(configuration), ...findRetiringCircuits(configuration)];
  terminal.report(hostDiagnostics);
  if (hasErrors(hostDiagnostics)) return 1;
  terminal.report([
    ...collectConfigurations(configuration).flatMap(findEmbeddedOnlyFeatures),
    ...findTerraformCycles(configuration),
  ]);

  const check = options.flag("check");
  const base = options.value("out") ?? ".";
  const outputs = emitTree(configuration, options.value("format") === "json" ? emitJson : emitHcl, base);
  if (base === ".") grantModulesWithoutRepository(outputs);
  let failed = false;
  let changed = false;
  const report = ({ diagnostics, actions }: GeneratedFileChanges, directory: string): void => {
    terminal.report(diagnostics);
    for (const action of actions) terminal.out(`${describeFileAction(action, directory, check)}\n`);
    failed ||= hasErrors(diagnostics);
    changed ||= actions.length > 0;
  };
  // The installed packages are not committed, and `init` compiles them.
  const wanted = outputs.filter(({ directory }) => !(check && directory.startsWith(`${packagesDirectory}/`)));
  for (const one of wanted) report(await writeOrCheckOutputs(one, base, check), join(base, one.directory));
  const compiled = new Set(outputs.map(({ directory }) => directory));
  // Delete stale generated files only if the directory contains a configuration. Otherwise, the command may have been
  // run in the wrong place, such as a home directory.
  const orphaned =
    base === "." && configuration.files.length > 0 ? await removeOrphanedOutputs(base, compiled, check) : [];
  for (const one of orphaned) report(one, one.directory);
  if (!failed && !changed)
    terminal.out(describeUpToDate(outputs.reduce((sum, one) => sum + one.outputs.size, 0)));
  return failed || (check && changed) ? 1 : 0;
}

/**
 * Validates the `hosts` argument of each `circuit` block. The check is best effort, because only the default values of
 * variables are known at compile time.
 */
function validateCircuitHosts(configuration: Configuration): readonly Diagnostic[] {
  if (collectConfigurations(configuration).every(({ circuits }) => circuits.length === 0)) return [];
  // The provider requires an SSH connection pool, but validation never connects to a host.
  const provider = createProvider({ sessions: createSessionPool() });
  return validateHosts({ configuration, provider, variables: [] }, { checksOrder: true });
}

/**
 * Allows Conn3x to write compiled files to module directories such as `../modules/web` when the project is not in a Git
 * repository. Inside a repository, Conn3x may already write anywhere in the working tree.
 */
function grantModulesWithoutRepository(outputs: readonly GeneratedFilesInDirectory[]): void {
  if (isCheckoutUntrusted() || findWorkingTree(process.cwd()) !== undefined) return;
  for (const { directory } of outputs.filter((one) => one.directory.startsWith(".."))) {
    try {
      grantAccess(directory, "write", "directory");
    } catch (error) {
      // Ignore a denied path here. Writing the file fails later with a clearer message that names the file.
      if (!isBoundaryError(error)) throw error;
    }
  }
}

/**
 * Writes the compiled files of one directory, or only compares them if `check` is set.
 * @param base the output directory that corresponds to the root of the configuration
 */
async function writeOrCheckOutputs(
  { directory, outputs }: GeneratedFilesInDirectory,
  base: string,
  check: boolean,
): Promise<GeneratedFileChanges> {
  const target = join(base, directory);
  const written = new Map(
    [...outputs].map(([name, text]) => [
      name,
      base === "." ? text : relocateHeaderSource(relative(target, directory), text),
    ]),
  );
  const problem =
    base !== "." && directory.startsWith("..") ? moduleOutsideError(directory, base) : undefined;
  if (problem !== undefined) return { actions: [], diagnostics: [problem] };
  if (check) return existsSync(target) ? checkOutputs(target, written) : planOutputs(written, new Map());
  return writeOutputs(target, written);
}

const moduleOutsideError = (directory: string, base: string): Diagnostic =>
  errorDiagnostic(
    "invalid-output-directory",
    "Cannot compile module into the output directory",
    `The module ${directory} is outside the configuration directory, so its compiled files would be written outside ${base}. Compile without -out.`,
  );

function describeFileAction(
  { action, name }: GeneratedFileAction,
  directory: string,
  check: boolean,
): string {
  const path = join(directory, name);
  if (!check) return `${action === "write" ? "Wrote" : "Removed"} ${path}`;
  if (action === "write") return `${path} is not up to date`;
  return name.includes(".circuit.")
    ? `${path} is obsolete because its circuit file no longer exists`
    : `${path} is obsolete because the configuration no longer needs it`;
}

const describeUpToDate = (count: number): string =>
  count === 0 ? "No circuits to compile.\n" : "The compiled files are up to date.\n";
