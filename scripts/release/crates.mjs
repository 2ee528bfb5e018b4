/** Describes the Rust crates in Temporal's native library, which the worker's archive includes. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readLicenceFiles } from "../bundled-packages.mjs";
import { describeLibrary, formatLicences } from "../notices.mjs";

/** Returns the SBOM components for the crates in the lock file of the Cargo project in `directory`. */
export function listCrates(directory) {
  const entries = readFileSync(join(directory, "Cargo.lock"), "utf8").matchAll(
    /^name = "(.+)"\nversion = "(.+)"$/gm,
  );
  return Array.from(entries, ([, name, version]) => describeLibrary("cargo", { name, version }));
}

/**
 * Downloads the dependencies of the Cargo project in `directory`, and returns their licences as one text. It builds nothing.
 *
 * @param {string} target a Rust target, such as `x86_64-unknown-linux-gnu`
 * @throws if Cargo is not installed or a download fails
 */
export function fetchCrateLicences(directory, target) {
  const args = ["metadata", "--quiet", "--locked", "--format-version=1", `--filter-platform=${target}`];
  const { packages } = JSON.parse(execFileSync("cargo", args, { cwd: directory, maxBuffer: Infinity }));
  // The crates without a source are Temporal's own.
  const crates = packages.filter(({ source }) => source !== null);
  return formatLicences(
    crates.map((crate) => {
      const texts = readLicenceFiles(dirname(crate.manifest_path));
      return {
        ...crate,
        texts: texts.length > 0 ? texts : [`The crate has no licence file. See ${crate.repository}.`],
      };
    }),
  );
}
