/**
 * @module Reads a configuration directory.
 */

import { readdir, realpath, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { recordModuleCall } from "../../diagnostics/module-calls.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { decodeSourceFile, unreadableFileError } from "../../diagnostics/source-bytes.ts";
import { suggestName } from "../../diagnostics/suggestions.ts";
import type { Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { checkConfiguredPath, grantAccess } from "../../platform/files/file-access-boundary.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { withUnsavedNames } from "../../platform/files/unsaved-files.ts";
import { compileSources } from "../compile.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import type { Configuration, ParsedFile } from "../model.ts";
import { mayBeOutput } from "../outputs/generated-file-changes.ts";
import { type GeneratedFileHeader, readHeader } from "../outputs/generated-file-header.ts";
import { mergeOverrideFiles } from "../overrides/merge-override-files.ts";
import { checkInsidePackage, isPrecompiledDownload, locateRemoteModule } from "../packages/locate-module.ts";
import { createPackageLocator, type PackageLocator } from "../packages/locate-package.ts";
import type { ProcedureSummary } from "../procedure-model.ts";
import { getShadowedName, getSourceType, selectSourceNames } from "./configuration-files.ts";
import {
  checkReadyMade,
  findSourceExpression,
  isLocalSource,
  isUnprefixedPath,
  readModuleSource,
  readyMadeDirectory,
  readyMadeName,
  toCompiledSource,
} from "./module-source.ts";
import { type ParsedSources, parseSources } from "./parse-sources.ts";
import { selectProcedureSources } from "./procedure-sources.ts";
import { checkProviderRequirements } from "./provider-requirement.ts";

export interface ConfigurationLoadOptions {
  readonly kinds: KindRegistry;
  /** Whether a directory without configuration files is accepted. The default is false. */
  readonly mayBeEmpty?: boolean;
  /** Whether the directory is a child module, which must not configure the provider. The default is false. */
  readonly isModule?: boolean;
  /** Finds the downloaded module packages. By default, they are looked up in the lock file and verified. */
  readonly locatePackage?: PackageLocator;
}

/**
 * Reads and compiles a configuration directory and the local and installed modules that it calls. It does not throw: all problems are
 * returned in the diagnostics of the result.
 *
 * @param directory the directory as the user specified it. File names in diagnostics start with this path.
 */
export async function loadConfiguration(
  directory: string,
  options: ConfigurationLoadOptions,
): Promise<Configuration> {
  const root = await loadDirectory(directory, [], createLoadContext(directory, options));
  const problems = root.gaps === undefined ? checkProviderRequirements(root) : [];
  return problems.length === 0 ? root : { ...root, diagnostics: [...root.diagnostics, ...problems] };
}

/**
 * Compiles a procedure to a configuration of its own, in which the procedure is the only circuit. It also loads the
 * modules that the procedure calls. All problems are returned in the diagnostics of the result.
 *
 * @param configuration the root module that declares the procedure
 */
export async function loadProcedure(
  configuration: Configuration,
  procedure: ProcedureSummary,
  options: ConfigurationLoadOptions,
): Promise<Configuration> {
  const { sources: written, directory, files, incomplete } = configuration;
  const { sources, block, diagnostics } = selectProcedureSources(
    procedure.block,
    mergeOverrideFiles(written).sources,
    configuration,
  );
  const parsed: ParsedSources = {
    sources: written,
    merged: { sources, unmatched: [], diagnostics: [] },
    diagnostics: [],
    unclear: new Set(),
  };
  const read = { files, diagnostics: [...diagnostics], incomplete };
  const compiled = await compileDirectory(directory, read, parsed, [], {
    ...createLoadContext(directory, options),
    procedure: { ...procedure, block },
  });
  return { ...compiled, procedure: procedure.name };
}

/**
 * Compiles a root module that consists of one parsed file instead of a directory's files. It may call the module in
 * that directory. All problems are returned in the diagnostics of the result.
 *
 * @param directory the directory from which paths and module sources start
 */
export function loadParsedFile(
  directory: string,
  source: ParsedFile,
  options: ConfigurationLoadOptions,
): Promise<Configuration> {
  const read = { files: [source.file], diagnostics: [], incomplete: false };
  const parsed: ParsedSources = {
    sources: [source],
    merged: { sources: [source], unmatched: [], diagnostics: [] },
    diagnostics: [],
    unclear: new Set(),
  };
  return compileDirectory(directory, read, parsed, [], {
    ...createLoadContext(directory, options),
    hasGeneratedRoot: true,
  });
}

interface ConfigurationLoadContext extends ConfigurationLoadOptions {
  /** The directory of the root module. */
  readonly root: string;
  readonly locatePackage: PackageLocator;
  readonly procedure?: ProcedureSummary;
  /** Whether the root module is not the one in `root`. It may then call that module, and errors do not point to its calls. */
  readonly hasGeneratedRoot?: true;
  /** The configurations that are loaded or loading, keyed by real path, so that each module is loaded only once. */
  readonly modules: Map<string, Promise<Configuration>>;
}

const createLoadContext = (root: string, options: ConfigurationLoadOptions): ConfigurationLoadContext => ({
  ...options,
  root,
  locatePackage: options.locatePackage ?? createPackageLocator(root),
  modules: new Map(),
});

/**
 * Loads one directory and, recursively, its local modules.
 *
 * @param callers the real paths of the calling directories, which are used to detect recursive calls
 */
async function loadDirectory(
  directory: string,
  callers: readonly string[],
  loader: ConfigurationLoadContext,
): Promise<Configuration> {
  const read = await readSources(directory, isChildModule(callers, loader) || loader.mayBeEmpty === true);
  return compileDirectory(directory, read, parseSources(read.files, loader.kinds), callers, loader);
}

const isChildModule = (callers: readonly string[], { isModule }: ConfigurationLoadOptions): boolean =>
  isModule === true || callers.length > 0;

/** Loads the local modules that the parsed files of a directory call, and compiles the files. */
async function compileDirectory(
  directory: string,
  { files, diagnostics, incomplete }: DirectorySourceFiles,
  parsed: ParsedSources,
  callers: readonly string[],
  loader: ConfigurationLoadContext,
): Promise<Configuration> {
  const { kinds, procedure } = loader;
  const isModule = isChildModule(callers, loader);
  const isGenerated = loader.hasGeneratedRoot && callers.length === 0;
  const trail = [...callers, isGenerated ? "" : await realpath(directory).catch(() => resolve(directory))];
  const { sources, unmatched } = parsed.merged;
  const blocks = findModuleBlocks(
    [...sources.flatMap(({ body }) => body.items), ...unmatched],
    procedure?.block,
  );
  const { modules, downloads, precompiled, problems, missing } = await loadCalledModules(
    blocks,
    directory,
    trail,
    loader,
  );
  // A value that is passed to a module's sensitive variable must also be hidden in source excerpts of the calling file.
  for (const file of files) for (const module of modules.values()) file.conceal(listSecretVariables(module));
  const compiled = compileSources(parsed, {
    directory,
    kinds,
    diagnostics: [...diagnostics, ...problems],
    incomplete,
    modules,
    missingModules: missing,
    isModule,
    procedure,
  });
  if (!isGenerated)
    for (const call of compiled.modules.values()) recordModuleCall(call.configuration?.files ?? [], call);
  if (downloads.size + precompiled.length === 0) return compiled;
  const unsupported = precompiled.map((block) => ({ block, reason: precompiledReason }));
  return { ...compiled, downloads, unsupportedBlocks: [...compiled.unsupportedBlocks, ...unsupported] };
}

const precompiledReason =
  "The module was published without its .circuit.hcl files, and the embedded engine does not read compiled files.";

interface CalledModules {
  /** The loaded modules, keyed by `source` as written. */
  readonly modules: Map<string, Configuration>;
  /** See {@link Configuration.downloads}. */
  readonly downloads: Map<string, string>;
  /** The calls of downloaded modules that contain only compiled files. */
  readonly precompiled: Block[];
  /** The sources that could not be located. */
  readonly missing: Set<string>;
  readonly problems: Diagnostic[];
}

async function loadCalledModules(
  blocks: readonly Block[],
  directory: string,
  trail: readonly string[],
  loader: ConfigurationLoadContext,
): Promise<CalledModules> {
  const called: CalledModules = {
    modules: new Map(),
    downloads: new Map(),
    precompiled: [],
    missing: new Set(),
    problems: [],
  };
  for (const block of blocks) {
    const source = readModuleSource(block);
    if (source === undefined) continue;
    const target = locateModule(source, block, directory, loader);
    if (typeof target === "object") {
      called.missing.add(source);
      called.problems.push(target);
    }
    if (typeof target !== "string" || called.modules.has(source)) continue;
    if (!isLocalSource(source)) called.downloads.set(source, target);
    const name = readyMadeName(source);
    if (name === undefined && isPrecompiledDownload(loader.root, target)) {
      called.precompiled.push(block);
      continue;
    }
    const loaded = await (name === undefined
      ? loadModule(target, block, trail, loader)
      : loadReadyMade(name, target, block, trail, loader));
    if ("problem" in loaded) called.problems.push(loaded.problem);
    else called.modules.set(source, loaded.configuration);
  }
  return called;
}

/** Returns the directory of a called module, an error, or undefined if the source is left to an external engine. */
function locateModule(
  source: string,
  block: Block,
  caller: string,
  { root, locatePackage, isModule }: ConfigurationLoadContext,
): string | Diagnostic | undefined {
  if (isUnprefixedPath(source)) return unprefixedPathError(source, block);
  // A module that is compiled for publication keeps its remote sources, because the pins belong to its callers.
  if (!isLocalSource(source)) return isModule ? undefined : locateRemoteModule(source, block, locatePackage);
  const target = join(caller, toCompiledSource(source));
  return checkInsidePackage(root, caller, target, block) ?? target;
}

const listSecretVariables = ({ variables }: Configuration): readonly string[] =>
  [...variables.values()].filter((one) => one.sensitive || one.ephemeral).map(({ name }) => name);

const unprefixedPathError = (source: string, block: Block): Diagnostic =>
  errorDiagnostic(
    "module-not-found",
    "Module not found",
    `The path of a local module must start with ./ or ../. ${suggestName(`./${source}`)}`,
    { range: findSourceExpression(block) ?? block.header },
  );

type LoadedModule = { readonly configuration: Configuration } | { readonly problem: Diagnostic };

/**
 * Loads one of the ready-made modules that ship with Conn3x, such as `conn3x//nginx`.
 * @param directory the output directory for its compiled files. They cannot be written to the Conn3x installation,
 *   which is shared and may be read-only.
 */
async function loadReadyMade(
  name: string,
  directory: string,
  block: Block,
  trail: readonly string[],
  loader: ConfigurationLoadContext,
): Promise<LoadedModule> {
  const problem = await checkReadyMade(name, findSourceExpression(block));
  if (problem !== undefined) return { problem };
  grantAccess(readyMadeDirectory("."), "read", "directory");
  return { configuration: { ...(await loadDirectory(readyMadeDirectory(name), trail, loader)), directory } };
}

async function loadModule(
  directory: string,
  block: Block,
  trail: readonly string[],
  loader: ConfigurationLoadContext,
): Promise<LoadedModule> {
  const range = findSourceExpression(block) ?? block.header;
  try {
    checkConfiguredPath(directory, "read");
  } catch (error) {
    return { problem: { ...unreadableFileError(directory, error), range } };
  }
  const path = await realpath(directory).catch(() => undefined);
  if (path === undefined || !(await stat(path)).isDirectory()) {
    const detail = `The directory ${directory} does not exist. A module source is relative to the directory of the calling module.`;
    return { problem: errorDiagnostic("module-not-found", "Module not found", detail, { range }) };
  }
  if (trail.includes(path)) {
    const detail = `The module in ${directory} calls itself, directly or through other modules. Remove one of the calls.`;
    return {
      problem: errorDiagnostic("recursive-module", "Recursive module call", detail, { range }),
    };
  }
  const loading = loader.modules.getOrInsertComputed(path, () => loadDirectory(directory, trail, loader));
  return { configuration: await loading };
}

/** Returns the `module` blocks among the items of a file, at the top level, in circuits and in `procedure`. */
const findModuleBlocks = (items: HclBody["items"], procedure?: Block): readonly Block[] =>
  items.flatMap((item) => {
    if (item.kind !== "block") return [];
    if (item.type === "circuit" || item === procedure) return findModuleBlocks(item.body.items);
    return item.type === "module" ? [item] : [];
  });

interface DirectorySourceFiles {
  readonly files: readonly SourceFile[];
  readonly diagnostics: Diagnostic[];
  /** Whether the directory or any of its files could not be read. */
  readonly incomplete: boolean;
}

/**
 * Reads the configuration files of a directory, skipping generated files.
 * @param mayBeEmpty whether to accept a directory without configuration files. Always true for child modules.
 */
async function readSources(directory: string, mayBeEmpty: boolean): Promise<DirectorySourceFiles> {
  const diagnostics: Diagnostic[] = [];
  const files: SourceFile[] = [];
  const names = await readSourceNames(directory, diagnostics);
  let incomplete = diagnostics.length > 0;
  const compiled: string[] = [];
  for (const name of names) {
    if (names.includes(`${name}.json`) && getSourceType(name) === "circuit") {
      diagnostics.push(outputCollisionError(name, directory));
    }
    const shadowed = getShadowedName(name);
    if (shadowed !== undefined && mayBeOutput(shadowed)) {
      diagnostics.push(shadowedOutputError(join(directory, name), shadowed));
      continue;
    }
    const file = await readSource(join(directory, name), diagnostics);
    incomplete ||= file === undefined;
    if (file === undefined) continue;
    // A header can be copied into any file. It counts only in the files that `conn3x compile` verifies or removes.
    const header = mayBeOutput(name) ? readHeader(file.text) : undefined;
    if (header === undefined) files.push(file);
    else compiled.push(name);
    if (header?.intact === false) diagnostics.push(modifiedFileWarning(file, header));
  }
  if (!mayBeEmpty && files.length === 0 && diagnostics.length === 0) {
    diagnostics.push(noConfigurationError(directory, compiled));
  }
  return { files, diagnostics, incomplete };
}

async function readSourceNames(directory: string, diagnostics: Diagnostic[]): Promise<readonly string[]> {
  try {
    const entries = await readdir(directory, { withFileTypes: true });
    const names = entries.filter((entry) => !entry.isDirectory()).map((entry) => entry.name);
    return selectSourceNames(withUnsavedNames(directory, names));
  } catch (error) {
    diagnostics.push(unreadableFileError(directory, error));
    return [];
  }
}

async function readSource(path: string, diagnostics: Diagnostic[]): Promise<SourceFile | undefined> {
  try {
    return decodeSourceFile(path, await readRegular(path));
  } catch (error) {
    diagnostics.push(unreadableFileError(path, error));
    return undefined;
  }
}

const modifiedFileWarning = (file: SourceFile, header: GeneratedFileHeader): Diagnostic =>
  warningDiagnostic(
    "generated-file-modified",
    `Generated file ${file.name} was modified`,
    `This file is generated from ${header.source}. Conn3x reads only the source, so the manual changes have no effect. Make the changes in the source instead.`,
  );

const shadowedOutputError = (path: string, output: string): Diagnostic =>
  errorDiagnostic(
    "output-file-shadowed",
    `${path} hides a generated file`,
    `OpenTofu would read this file instead of ${output}, which is a name that Conn3x uses for generated files. Rename or delete ${path}.`,
  );

function noConfigurationError(directory: string, compiled: readonly string[]): Diagnostic {
  const isCurrentDirectory = directory === ".";
  const where = isCurrentDirectory ? "this directory" : directory;
  const advice = isCurrentDirectory ? " Run `conn3x init -example` to create an example configuration." : "";
  return errorDiagnostic(
    "no-configuration",
    "No configuration files",
    compiled.length === 0
      ? `No .circuit.hcl, .tf or .tofu files (or their .json variants) were found in ${where}.${advice}`
      : `Only generated files remain in ${where}: ${compiled.join(", ")}. Restore the circuit files, or run "conn3x compile" to remove the generated files.`,
  );
}

const outputCollisionError = (name: string, directory: string): Diagnostic =>
  errorDiagnostic(
    "output-file-collision",
    `${name} and ${name}.json compile to the same file`,
    `Rename one of the two files in ${directory}, or merge them.`,
  );
