/** @module Makes one module package available, by downloading it unless the pinned version is already installed. */
import type { ModulePackage, PackagePin } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { DownloadError } from "./download-error.ts";
import { downloadPackage } from "./download-package.ts";
import { hasReceipt, matchesPin, storePackage } from "./package-store.ts";

export interface PackageRequest {
  readonly package: ModulePackage;
  /** The name of the directory to install the package in. */
  readonly name: string;
  /** The version to install. Undefined selects the version that the source currently refers to. */
  readonly pin: PackagePin | undefined;
}

export interface InstallContext {
  readonly terminal: Terminal;
  /** The option that restricts downloads, if one is set. */
  readonly restriction: "-no-exec" | "-untrusted" | undefined;
}

/** Installs a package and returns its pin, or an error without a source range. */
export async function installPackage(
  { package: wanted, name, pin: recorded }: PackageRequest,
  { terminal, restriction }: InstallContext,
): Promise<PackagePin | Diagnostic> {
  const { address } = wanted;
  const pin = recorded && { ...recorded, name };
  const canDownload = restriction === undefined || (restriction === "-no-exec" && wanted.kind === "http");
  if (pin !== undefined && (!canDownload || hasReceipt(address, pin)) && matchesPin(pin)) return pin;
  if (restriction === "-untrusted")
    return errorDiagnostic(
      "untrusted-module-download",
      "Module download not allowed with -untrusted",
      `${address} is not installed, and an untrusted configuration could use a download to reach any server with your credentials. Copy .conn3x/modules from a trusted checkout, or review the source and run "conn3x init" without the option.`,
    );
  terminal.out(`Downloading ${address}\n`);
  try {
    const { files, skippedLinks, commit } = await downloadPackage(wanted, {
      commit: pin?.commit,
      isGitForbidden: restriction !== undefined,
    });
    if (skippedLinks.length > 0) terminal.report([skippedLinksWarning(address, skippedLinks)]);
    return storePackage(address, files, (checksum) => {
      const found = { name, checksum, ...(commit !== undefined && { commit }) };
      if (pin === undefined || (pin.checksum === checksum && pin.commit === commit)) return found;
      throw new PinMismatchError(`  found:  ${formatPin(found)}\n  pinned: ${formatPin(pin)}`);
    });
  } catch (error) {
    if (error instanceof PinMismatchError)
      return errorDiagnostic(
        "module-checksum-mismatch",
        `Downloaded module does not match ${lockFile}`,
        `${address} was not installed, because its content differs from the pinned version.\n${error.message}\nEither the package was replaced on the server or the lock file was edited. If you trust the new content, run "conn3x init -upgrade".`,
      );
    const reason =
      error instanceof DownloadError
        ? error.message
        : `Could not write its files: ${systemErrorSentence(error)}`;
    return errorDiagnostic(
      "module-download-failed",
      "Failed to download module",
      `${address} was not installed. ${reason}`,
    );
  }
}

class PinMismatchError extends Error {}

const formatPin = ({ commit, checksum }: PackagePin): string =>
  commit === undefined ? checksum : `${checksum} (commit ${commit})`;

const skippedLinksWarning = (address: string, paths: readonly string[]): Diagnostic =>
  warningDiagnostic(
    "module-link-skipped",
    "Links in a module were skipped",
    `These links in ${address} were not installed, because they are broken or circular, or lead outside the package: ${paths.slice(0, 10).join(", ")}${paths.length > 10 ? ` and ${paths.length - 10} more` : ""}.`,
  );
