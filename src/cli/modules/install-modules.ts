/**
 * @module Installs and pins all module packages that the configuration in the working directory needs.
 * A package's own calls are known only after it is installed, so the configuration is loaded again until nothing is missing.
 */
import { isDeepStrictEqual } from "node:util";
import {
  type Configuration,
  emitHcl,
  emitTree,
  loadConfiguration,
  loadProcedure,
  type ModulePackage,
  type PackagePin,
  type PackagePins,
  packagesDirectory,
  readPackagePins,
  writeOutputs,
} from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { lockFile, writeLockSection } from "../../platform/files/dependency-lock.ts";
import { kinds } from "../../resources/index.ts";
import { type InstallContext, installPackage } from "./install-package.ts";
import { getPackageDirectory, prunePackages } from "./package-store.ts";

/** The maximum number of packages. It stops a server that keeps inventing new dependencies. */
const maxPackages = 200;

export interface InstallOptions extends InstallContext {
  /** Whether to ignore the existing pins. */
  readonly upgrade: boolean;
  /** Whether to fail instead of changing the lock file. */
  readonly isReadOnly: boolean;
}

export interface InstallResult {
  /** The configuration with all its modules. It is absent if a package could not be installed. */
  readonly configuration?: Configuration;
  /** The errors that prevented the installation, or the diagnostics of the configuration. */
  readonly diagnostics: readonly Diagnostic[];
  /** The number of packages that the configuration uses. */
  readonly packages: number;
}

/** The state of an installation. All maps are keyed by package address. */
interface Installation {
  readonly installed: Map<string, PackagePin>;
  readonly failed: Map<string, Diagnostic>;
  /** The packages that the last load did not find, each with the label of its first call. */
  readonly pending: Map<string, { readonly package: ModulePackage; readonly call: string }>;
}

const pendingCode = "module-not-installed";

/** Installs the packages. The lock file is written only after all of them have been installed. */
export async function installModules(options: InstallOptions): Promise<InstallResult> {
  const recorded = readPackagePins(".");
  if ("severity" in recorded) return { diagnostics: [recorded], packages: 0 };
  const installation: Installation = { installed: new Map(), failed: new Map(), pending: new Map() };
  const { installed, failed, pending } = installation;
  for (;;) {
    const all = await loadAll(installation);
    const [configuration] = all;
    // A syntax error may hide a module block, whose pin must not be removed.
    const isBroken = all.some(({ incomplete, gaps }) => incomplete || gaps !== undefined);
    if (isBroken || failed.size > 0) return { diagnostics: listErrors(all), packages: 0 };
    if (pending.size === 0) {
      const problems = await savePins(recorded, installed, all, options);
      return problems.length > 0
        ? { diagnostics: problems, packages: 0 }
        : { configuration, diagnostics: configuration.diagnostics, packages: installed.size };
    }
    await installPending(installation, recorded, options);
  }
}

/** Loads the root module, followed by its procedures, and records the packages that are not installed yet. */
async function loadAll({
  installed,
  failed,
  pending,
}: Installation): Promise<readonly [Configuration, ...Configuration[]]> {
  pending.clear();
  const locatePackage = (wanted: ModulePackage, call: string): string | Diagnostic => {
    const { address } = wanted;
    const pin = installed.get(address);
    if (pin !== undefined) return getPackageDirectory(pin.name);
    pending.getOrInsert(address, { package: wanted, call });
    return failed.get(address) ?? errorDiagnostic("module-not-installed", "Module not installed", address);
  };
  const root = await loadConfiguration(".", { kinds, locatePackage });
  const procedures: Configuration[] = [];
  for (const procedure of root.incomplete || root.gaps ? [] : (root.procedures ?? []))
    procedures.push(await loadProcedure(root, procedure, { kinds, locatePackage }));
  return [root, ...procedures];
}

const listErrors = (all: readonly Configuration[]): readonly Diagnostic[] =>
  all
    .flatMap(({ diagnostics }) => diagnostics)
    .filter(({ severity, code }) => severity === "error" && code !== pendingCode);

async function installPending(
  { installed, failed, pending }: Installation,
  recorded: PackagePins,
  options: InstallOptions,
): Promise<void> {
  // The pinned packages come first, so that they keep the names of their directories.
  const addresses = [...pending.keys()].sort((a, b) => Number(recorded.has(b)) - Number(recorded.has(a)));
  for (const address of addresses) {
    const { package: wanted, call } = pending.get(address)!;
    const pin = recorded.get(address);
    const name = chooseName(pin?.name ?? call, installed);
    const result =
      pin === undefined && options.isReadOnly
        ? outdatedLockError(`has no entry for ${address}`)
        : installed.size >= maxPackages
          ? errorDiagnostic(
              "module-download-failed",
              "Failed to download module",
              `The configuration needs more than ${maxPackages} module packages. Check the modules that call ${address}.`,
            )
          : await installPackage({ package: wanted, name, pin: options.upgrade ? undefined : pin }, options);
    if ("severity" in result) failed.set(address, result);
    else installed.set(address, result);
  }
}

/** Returns an unused directory name. Names that differ only in case are the same on macOS. */
function chooseName(label: string, installed: PackagePins): string {
  const base = label.replace(/^-|[^\w-]/g, "_").slice(0, 90) || "module";
  const taken = new Set([...installed.values()].map(({ name }) => name.toLowerCase()));
  let name = base;
  for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${base}-${number}`;
  return name;
}

const outdatedLockError = (problem: string): Diagnostic =>
  errorDiagnostic(
    "lock-file-outdated",
    `${lockFile} is out of date`,
    `The lock file ${problem}, and -lockfile=readonly forbids changes. Run "conn3x init" without that option, and commit the lock file.`,
  );

/** Writes the lock file and removes the unused packages. Returns the errors. */
async function savePins(
  recorded: PackagePins,
  installed: PackagePins,
  all: readonly Configuration[],
  { terminal, isReadOnly }: InstallOptions,
): Promise<readonly Diagnostic[]> {
  if (recorded.size + installed.size === 0) return [];
  const isChanged = !isDeepStrictEqual(recorded, installed);
  // An error, such as a mistyped source, may hide calls whose pins are still needed.
  const unused = [...recorded.keys()].filter((address) => !installed.has(address));
  const errors = listErrors(all);
  if (unused.length > 0 && errors.some(({ code }) => hidingCodes.includes(code))) return errors;
  if (isChanged && isReadOnly)
    return [
      outdatedLockError(
        unused.length > 0
          ? `lists ${unused[0]}, which is no longer used`
          : "gives two packages the same name",
      ),
    ];
  try {
    if (isChanged) await writeLockSection(".", "modules", Object.fromEntries(installed));
    prunePackages([...installed.values()].map(({ name }) => name));
  } catch (error) {
    const detail = `Could not update ${lockFile} and ${packagesDirectory}: ${systemErrorSentence(error)}`;
    return [errorDiagnostic("file-write-failed", "Failed to write file", detail)];
  }
  for (const [address, { commit, checksum }] of installed) {
    const before = recorded.get(address);
    const was = before && before.checksum !== checksum ? ` (was ${before.commit ?? before.checksum})` : "";
    terminal.out(`${address} is pinned to ${commit ?? checksum}${was}.\n`);
  }
  if (installed.size > 0) terminal.out(isChanged ? `Updated ${lockFile}. Commit this file.\n\n` : "\n");
  return [];
}

/** The codes of the errors that stop the loader from reading a called module. */
const hidingCodes: readonly string[] = [
  "module-not-found",
  "invalid-module-source",
  "missing-module-source",
  "unpinned-module-override",
];

/**
 * Writes the compiled files of the installed packages. Those of the root module may be committed, and plain OpenTofu
 * would otherwise read a package as an empty module.
 *
 * @returns warnings, because the embedded engine does not need the files
 */
export async function compilePackages(configuration: Configuration): Promise<readonly Diagnostic[]> {
  const problems: Diagnostic[] = [];
  for (const { directory, outputs } of emitTree(configuration, emitHcl))
    if (directory.startsWith(`${packagesDirectory}/`))
      problems.push(...(await writeOutputs(directory, outputs)).diagnostics);
  return problems.map((problem) => ({ ...problem, severity: "warning" }));
}
