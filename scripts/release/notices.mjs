/** Collects the licences of the third-party code in a release. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { bundleOptions } from "../bundle.mjs";
import { clientEntryPoints, temporalBundleOptions, workerEntryPoints } from "../bundle-fleet.mjs";

/** Returns the licence texts of all packages that the programs import. */
export async function bundledLicences() {
  const entryPoints = [
    "src/cli/cli.ts",
    "provider/main.ts",
    "src/analyzers/loaders/cel-library.ts",
    "src/analyzers/loaders/typescript-hooks.ts",
    "src/engine/state/backend/s3/aws-library.ts",
    // The programs embed this library as a string, so it is not among their imports.
    "age-encryption",
  ];
  return collectLicences([
    { ...bundleOptions(""), entryPoints },
    { ...temporalBundleOptions(""), entryPoints: clientEntryPoints },
  ]);
}

/** Returns the licence texts of the packages in the worker package. */
export const workerLicences = () =>
  collectLicences([{ ...temporalBundleOptions(""), entryPoints: workerEntryPoints }]);

/** Returns the licence texts of the packages that builds with the given esbuild options include. */
export async function collectLicences(builds) {
  const results = await Promise.all(
    builds.map((options) => build({ ...options, outdir: "unused", write: false, metafile: true })),
  );
  const packages = results
    .flatMap(({ metafile }) => Object.keys(metafile.inputs))
    .flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(packages)]
    .sort()
    .map((path) => notice(join(builds[0].absWorkingDir, path)))
    .join("\n\n");
}

function notice(directory) {
  const read = (name) => readFileSync(join(directory, name), "utf8");
  const { name, version, license = "see below" } = JSON.parse(read("package.json"));
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|notice|copying)\b/i.test(file));
  return [`==== ${name} ${version} (${license})`, ...files.map(read)].join("\n\n");
}

/** The path of the licence of the running Node.js, as nodejs.org and NodeSource install it. */
export function nodeLicence() {
  const paths = ["LICENSE", "share/doc/nodejs/LICENSE"].map((path) => join(process.execPath, "../..", path));
  const found = paths.find(existsSync);
  if (found === undefined || process.config.variables.node_shared)
    throw new Error(
      `The release would include ${process.execPath}, which must be self-contained and have a LICENSE file. Use a build from nodejs.org.`,
    );
  return found;
}
