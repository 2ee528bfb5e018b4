/** Reads the Node.js distributions that the provider's packages include. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * The platforms by the start of an executable, in hexadecimal. ELF has `e_machine` at offset 18 (elf(5)), and Mach-O has
 * `cputype` at offset 4 (mach-o/loader.h).
 */
const headers = {
  linux_amd64: /^7f454c46.{28}3e00/,
  linux_arm64: /^7f454c46.{28}b700/,
  darwin_amd64: /^cffaedfe07000001/,
  darwin_arm64: /^cffaedfe0c000001/,
};

/**
 * Reads a Node.js binary and its licence. The platform comes from the binary's header, so a package cannot be mislabelled.
 *
 * @param {string} [directory] an extracted archive from nodejs.org. The default is the running Node.js.
 * @throws if the distribution is incomplete, depends on a shared `libnode`, is too old, or is for an unsupported platform
 */
export function readRuntime(directory) {
  const [program, licence] =
    directory === undefined ? [process.execPath, nodeLicence()] : findDistributionFiles(directory);
  const binary = readFileSync(program);
  const platform = Object.keys(headers).find((name) => headers[name].test(binary.toString("hex", 0, 20)));
  if (platform === undefined)
    throw new Error(
      `Unsupported runtime: ${program} is not an executable for one of ${Object.keys(headers).join(", ")}.`,
    );
  const version = readVersion(directory);
  if (Number.parseInt(version, 10) < 26)
    throw new Error(`Unsupported runtime: ${program} is Node.js ${version}. Use Node.js 26 or later.`);
  return { platform, version, binary, licence: readFileSync(licence) };
}

function readVersion(directory) {
  if (directory === undefined) return process.versions.node;
  // The binary may be for another platform, so it cannot report its own version.
  const header = readFileSync(join(directory, "include/node/node_version.h"), "utf8");
  return Array.from(
    header.matchAll(/define NODE_(?:MAJOR|MINOR|PATCH)_VERSION (\d+)/g),
    ([, part]) => part,
  ).join(".");
}

/** Finds the licence where nodejs.org or NodeSource installs it. */
const findLicence = (directory) =>
  ["LICENSE", "share/doc/nodejs/LICENSE"].map((path) => join(directory, path)).find(existsSync);

/** Returns the path of the licence of the running Node.js. */
export function nodeLicence() {
  const found = findLicence(join(process.execPath, "../.."));
  if (found === undefined || process.config.variables.node_shared)
    throw new Error(
      `The release would include ${process.execPath}, which must be self-contained and have a LICENSE file. Use a build from nodejs.org.`,
    );
  return found;
}

function findDistributionFiles(directory) {
  const files = [join(directory, "bin/node"), findLicence(directory)];
  const lib = join(directory, "lib");
  const isShared = existsSync(lib) && readdirSync(lib).some((name) => name.startsWith("libnode."));
  if (isShared || files[1] === undefined || !existsSync(files[0]))
    throw new Error(
      `Invalid runtime: ${directory} must contain a self-contained bin/node and a LICENSE file. Use an extracted archive from nodejs.org.`,
    );
  return files;
}
