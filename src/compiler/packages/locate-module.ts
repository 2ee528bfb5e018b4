/** @module Finds the directory of a module that is part of a downloaded package. */
import { existsSync, readdirSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { isInside } from "../../platform/files/resolve-path.ts";
import { overrideFileName } from "../outputs/generated-file-header.ts";
import { isOverride } from "../source/configuration-files.ts";
import { findSourceExpression } from "../source/module-source.ts";
import { findSubdirectory, type PackageLocator } from "./locate-package.ts";
import { isPrecompiled } from "./package-checksum.ts";
import { packagesDirectory, readPackagePins } from "./package-pins.ts";
import { maskSourceCredentials, parseRemoteSource } from "./remote-source.ts";

/**
 * Returns the directory of the module that a block calls, or an error. Returns undefined if only an external engine can
 * download the module.
 *
 * @param source the block's source, which is not a local path
 */
export function locateRemoteModule(
  source: string,
  block: Block,
  locate: PackageLocator,
): string | Diagnostic | undefined {
  const range = findSourceExpression(block) ?? block.header;
  if (maskSourceCredentials(source) !== source) range.file.conceal(["source"]);
  const parsed = parseRemoteSource(source);
  if ("reason" in parsed)
    return parsed.isInvalid
      ? errorDiagnostic("invalid-module-source", "Invalid module source", parsed.reason, { range })
      : undefined;
  const fileName = basename(range.file.name);
  if (isOverride(fileName) && fileName > overrideFileName)
    return errorDiagnostic(
      "unpinned-module-override",
      "Override file bypasses the pinned module",
      `OpenTofu applies ${fileName} after ${overrideFileName}, which selects the pinned copy of the module. Give the file a name that sorts earlier, such as a_override.tf.`,
      { range },
    );
  const root = locate(parsed.package, block.labels[0]?.value ?? "");
  const found =
    typeof root === "string" ? findSubdirectory(root, parsed.subdirectory, parsed.package.address) : root;
  return typeof found === "string" ? found : { ...found, range };
}

/** Returns the absolute path of the installed package that contains `directory`, if there is one. */
function findPackageRoot(root: string, directory: string): string | undefined {
  const packages = resolve(root, packagesDirectory);
  const [name] = relative(packages, directory).split("/");
  return name === "" || name === ".." ? undefined : join(packages, name!);
}

/** Returns the pinned checksum of the installed package that contains `directory`, if there is one. */
export function findPackageChecksum(root: string, directory: string): string | undefined {
  const packageRoot = findPackageRoot(root, directory);
  if (packageRoot === undefined) return undefined;
  const pins = readPackagePins(root);
  if ("severity" in pins) return undefined;
  return [...pins.values()].find(({ name }) => name === basename(packageRoot))?.checksum;
}

/** Returns an error if a module in a package calls a directory outside that package, which no pin would cover. */
export function checkInsidePackage(
  root: string,
  caller: string,
  target: string,
  block: Block,
): Diagnostic | undefined {
  const packageRoot = findPackageRoot(root, caller);
  if (packageRoot === undefined || isInside(resolve(target), packageRoot)) return undefined;
  return errorDiagnostic(
    "module-outside-package",
    "Module path leads outside its package",
    "A downloaded module can use a relative source only for modules in the same repository or archive. The module's author must use a Git or HTTPS source instead.",
    { range: findSourceExpression(block) ?? block.header },
  );
}

/** Checks whether a directory is a downloaded module that was published without its circuit files. */
export function isPrecompiledDownload(root: string, directory: string): boolean {
  if (findPackageRoot(root, directory) === undefined || !existsSync(`${directory}/`)) return false;
  return isPrecompiled(readdirSync(directory));
}
