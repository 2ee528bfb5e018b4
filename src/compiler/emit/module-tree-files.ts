/**
 * @module Generates the files for a configuration and all of its local modules. Each directory receives its own
 * generated files.
 */
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Configuration } from "../model.ts";
import { findPackageChecksum } from "../packages/locate-module.ts";
import { collectConfigurations } from "../source/collect-configurations.ts";
import { findDeclaredProviderSource } from "../source/provider-requirement.ts";
import { getOutputName } from "./compiled-blocks.ts";
import type { EmitOptions } from "./emit-options.ts";
import { withPrivateCopies } from "./private-copies/private-copies.ts";

export interface GeneratedFilesInDirectory {
  /**
   * The path relative to the root module, such as `modules/web` or `../shared`. It is empty for the root module itself.
   */
  readonly directory: string;
  /**
   * The generated file contents, keyed by file name. Even if the map is empty, the caller must remove stale generated
   * files from the directory.
   */
  readonly outputs: ReadonlyMap<string, string>;
}

/**
 * Generates the files for the root module and for each local module.
 *
 * @param configuration a configuration without errors
 * @param emit generates the files for one directory
 * @param outputRoot the directory that receives the files of the root module, if it is not the configuration directory
 */
export function emitTree(
  configuration: Configuration,
  emit: (configuration: Configuration, options: EmitOptions) => ReadonlyMap<string, string>,
  outputRoot = configuration.directory,
): readonly GeneratedFilesInDirectory[] {
  const providerSource = findDeclaredProviderSource(configuration);
  const used = collectConfigurations(withPrivateCopies(configuration));
  // Other configurations may call a module that has its own compiled files, so those must not become outdated.
  const originals = used.flatMap(({ original }) => (original && isCompiledInPlace(original) ? original : []));
  const inPlace = outputRoot === configuration.directory ? originals.flatMap(collectConfigurations) : [];
  return [...new Set([...used, ...inPlace])].map((one) => {
    const directory = relative(configuration.directory, one.directory);
    // The sources of a ready-made module are part of the Conn3x installation, which OpenTofu cannot locate.
    const written = (one.original ?? one).directory;
    const hasSources = one.files.every(({ name }) => relative(written, dirname(name)) === "");
    const sourceDirectory = hasSources ? relative(join(outputRoot, directory), written) : undefined;
    const packageChecksum = findPackageChecksum(configuration.directory, written);
    return { directory, outputs: emit(one, { providerSource, sourceDirectory, packageChecksum }) };
  });
}

const isCompiledInPlace = ({ sources, directory }: Configuration): boolean =>
  sources.some(
    (source) =>
      relative(directory, dirname(source.file.name)) === "" &&
      (["hcl", "json"] as const).some((format) => existsSync(join(directory, getOutputName(source, format)))),
  );
