/**
 * @module Writes module packages to `.conn3x/modules`. A package is assembled in a temporary directory and then renamed,
 * so an interrupted or concurrent `init` never leaves a partial package under its real name.
 */
import { randomUUID } from "node:crypto";
import { lstatSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { computePackageChecksum, type PackagePin, packagesDirectory } from "../../compiler/index.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { renameSync, rmSync, writeFileSync } from "../../platform/files/write.ts";
import { DownloadError } from "./download-error.ts";
import type { PackageFile } from "./package-files.ts";

const temporaryPrefix = ".tmp-";

/** The age in milliseconds after which a temporary directory is assumed to belong to a killed process. */
const maxTemporaryAge = 3_600_000;

export const getPackageDirectory = (name: string): string => join(packagesDirectory, name);

const getReceiptPath = (name: string): string => join(packagesDirectory, `${name}.receipt`);

const makeTemporaryPath = (): string => join(packagesDirectory, `${temporaryPrefix}${randomUUID()}`);

const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/** Checks that no link leads to the store. A checkout could use one to have other directories replaced or pruned. */
const isStoreSafe = (): boolean =>
  [dirname(packagesDirectory), packagesDirectory].every(
    (path) => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true,
  );

/** Replaces a small file without following a link in its place. */
function replaceEntry(path: string, text: string): void {
  const temporary = makeTemporaryPath();
  writeFileSync(temporary, text, { flag: "wx" });
  renameSync(temporary, path);
}

/** Checks whether the installed files match the checksum of a pin. */
export function matchesPin({ name, checksum }: PackagePin): boolean {
  try {
    return computePackageChecksum(getPackageDirectory(name)) === checksum;
  } catch {
    return false;
  }
}

/**
 * Returns the text that records a download. It includes the identity of the directory, which a checkout cannot
 * reproduce. Files that were committed together with a matching lock file therefore never count as downloaded.
 */
function formatReceipt(address: string, { name, commit, checksum }: PackagePin): string {
  const { ino, birthtimeNs } = lstatSync(getPackageDirectory(name), { bigint: true });
  return `${address} ${commit ?? "-"} ${checksum} ${ino} ${birthtimeNs}\n`;
}

/** Checks whether `init` has downloaded exactly this pin into the current directory. */
export function hasReceipt(address: string, pin: PackagePin): boolean {
  try {
    return String(readRegularSync(getReceiptPath(pin.name))) === formatReceipt(address, pin);
  } catch {
    return false;
  }
}

/**
 * Installs the files of a package, and returns its pin.
 *
 * @param createPin receives the checksum of the files before they replace anything, and may throw to reject them
 * @throws DownloadError or a file system error
 */
export function storePackage(
  address: string,
  files: ReadonlyMap<string, PackageFile>,
  createPin: (checksum: string) => PackagePin,
): PackagePin {
  if (!isStoreSafe())
    throw new DownloadError(`${packagesDirectory} or its parent is a symbolic link. Remove the link.`);
  makeDirectory(packagesDirectory);
  replaceEntry(join(packagesDirectory, ".gitignore"), "*\n");
  const [staged, previous] = [makeTemporaryPath(), makeTemporaryPath()];
  try {
    makeDirectory(staged);
    for (const [path, { content, isExecutable }] of files) {
      makeDirectory(dirname(join(staged, path)));
      writeFileSync(join(staged, path), content, { flag: "wx", mode: isExecutable ? 0o777 : 0o666 });
    }
    // The pin does not cover generated files, so a server could use their header to add any content.
    const pin = createPin(computePackageChecksum(staged, (path) => remove(join(staged, path)))!);
    const target = getPackageDirectory(pin.name);
    try {
      if (lstatSync(target, { throwIfNoEntry: false }) && !matchesPin(pin)) renameSync(target, previous);
      renameSync(staged, target);
    } catch (error) {
      // The same files are already there, possibly from a concurrent init.
      if (!matchesPin(pin)) throw error;
    }
    replaceEntry(getReceiptPath(pin.name), formatReceipt(address, pin));
    return pin;
  } finally {
    remove(staged);
    remove(previous);
  }
}

/**
 * Removes the packages that are not listed, and the temporary directories of killed processes.
 *
 * @throws a file system error
 */
export function prunePackages(names: readonly string[]): void {
  if (!isStoreSafe() || !lstatSync(packagesDirectory, { throwIfNoEntry: false })?.isDirectory()) return;
  for (const entry of readdirSync(packagesDirectory)) {
    const path = join(packagesDirectory, entry);
    const age = Date.now() - (lstatSync(path, { throwIfNoEntry: false })?.ctimeMs ?? Date.now());
    const isNeeded = entry.startsWith(temporaryPrefix)
      ? age < maxTemporaryAge
      : entry === ".gitignore" || names.includes(entry.replace(/\.receipt$/, ""));
    if (!isNeeded) remove(path);
  }
}
