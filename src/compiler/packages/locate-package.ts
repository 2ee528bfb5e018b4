/** @module Finds the installed copy of a downloaded module and verifies it against the lock file. It never downloads. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { unreadableFileError } from "../../diagnostics/source-bytes.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { computePackageChecksum } from "./package-checksum.ts";
import { packagesDirectory, readPackagePins } from "./package-pins.ts";
import { type ModulePackage, matchesComponent } from "./remote-source.ts";

/**
 * Returns the directory that contains a package, or an error without a source range.
 *
 * @param call the label of the `module` block that needs the package
 */
export type PackageLocator = (wanted: ModulePackage, call: string) => string | Diagnostic;

/** Creates the locator for the root module in `root`. It verifies each package once, and reads nothing until it is called. */
export function createPackageLocator(root: string): PackageLocator {
  const found = new Map<string, string | Diagnostic>();
  return ({ address }) => found.getOrInsertComputed(address, () => verifyPackage(root, address));
}

function verifyPackage(root: string, address: string): string | Diagnostic {
  const pins = readPackagePins(root);
  if ("severity" in pins) return pins;
  const pin = pins.get(address);
  if (pin === undefined)
    return errorDiagnostic(
      "module-not-pinned",
      "Module is new or its source has changed",
      `${lockFile} has no entry for ${address}. Run "conn3x init" to download and pin the module.`,
    );
  const directory = join(root, packagesDirectory, pin.name);
  try {
    if (computePackageChecksum(directory) === pin.checksum) return directory;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") return unreadableFileError(directory, error);
    return errorDiagnostic(
      "module-not-installed",
      "Module not installed",
      `${address} has not been downloaded to ${directory}. Run "conn3x init" to download the pinned version.`,
    );
  }
  return errorDiagnostic(
    "installed-module-modified",
    `Installed module does not match ${lockFile}`,
    `The files in ${directory} differ from the pinned version of ${address}. Either the lock file has changed or the files were edited. Run "conn3x init" to replace them with the pinned version.`,
  );
}

/**
 * Returns the one subdirectory of a package that matches a path, in which `*` matches any part of a name. Archives often
 * have a single top-level directory whose name contains the version.
 */
export function findSubdirectory(directory: string, pattern: string, address: string): string | Diagnostic {
  let matches = [directory];
  for (const part of pattern === "." ? [] : pattern.split("/")) {
    matches = matches.flatMap((parent) =>
      readdirSync(parent, { withFileTypes: true })
        .filter((entry) => entry.isDirectory() && matchesComponent(part, entry.name))
        .map(({ name }) => join(parent, name)),
    );
  }
  if (matches.length === 1) return matches[0]!;
  const problem = matches.length === 0 ? "has no subdirectory" : "has several subdirectories that match";
  return errorDiagnostic(
    "module-not-found",
    "Module not found",
    `The package ${address} ${problem} ${quoted(pattern)}. Correct the path after "//" in the source.`,
  );
}
