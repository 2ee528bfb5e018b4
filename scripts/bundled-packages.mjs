/** Records the npm packages that builds include. The list comes from the builds themselves, so it cannot omit a bundle. */
import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { resolve } from "node:path";
import { build as esbuild } from "esbuild";

/** The input files of the current recording. */
let recorded;

/** Runs esbuild. Every build whose output is published must use this function. */
export async function build(options) {
  const files = recorded;
  if (files === undefined) return esbuild(options);
  const result = await esbuild({ ...options, metafile: true });
  rejectUnbundledPackages(result.metafile, options.external ?? []);
  for (const { inputs } of Object.values(result.metafile.outputs))
    for (const [path, { bytesInOutput }] of Object.entries(inputs))
      if (bytesInOutput > 0) files.add(resolve(options.absWorkingDir ?? "", path));
  return result;
}

/**
 * Fails if a library imports a package that is not in the bundle, which esbuild allows inside a `try` block. Node.js would
 * search every parent directory of the program for it, such as /tmp or an untrusted checkout. `provided` lists the packages
 * that the build leaves to the program that loads the bundle, such as `vscode`.
 */
function rejectUnbundledPackages({ inputs }, provided) {
  const isPackage = (path) => /^[@\w]/.test(path) && !isBuiltin(path) && !path.endsWith(".node");
  for (const [importer, { imports }] of Object.entries(inputs)) {
    const missing = imports.find(
      ({ path, external }) => external && isPackage(path) && !provided.includes(path),
    );
    if (missing !== undefined && importer.includes("node_modules/"))
      throw new Error(
        `${importer} imports "${missing.path}", which is not bundled. Add it to withoutOptionalPackages in scripts/bundle.mjs.`,
      );
  }
}

/**
 * Returns the packages that are bundled while `action` runs, sorted by name. Recordings must not overlap.
 *
 * @returns {Promise<{ name: string, version: string, license?: string, texts: string[] }[]>}
 */
export async function recordPackages(action) {
  const files = new Set();
  recorded = files;
  try {
    await action();
  } finally {
    recorded = undefined;
  }
  const packages = new Map();
  for (const file of [...files].sort()) {
    const [directory] = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? [];
    if (directory !== undefined) packages.getOrInsert(directory, []).push(file);
  }
  return mergePackages([...packages].map(([directory, sources]) => readPackage(directory, sources)));
}

/** Returns one entry for each version of each package in the lists, sorted by name. It has the texts of all its entries. */
export function mergePackages(...lists) {
  const packages = new Map();
  for (const one of lists.flat()) {
    const key = `${one.name} ${one.version}`;
    packages.set(key, { ...one, texts: [...new Set([...(packages.get(key)?.texts ?? []), ...one.texts])] });
  }
  return [...packages.keys()].sort().map((key) => packages.get(key));
}

const readMatching = (directory, pattern) =>
  readdirSync(directory)
    .filter((file) => pattern.test(file))
    .map((file) => readFileSync(resolve(directory, file), "utf8"));

/** Returns the contents of the licence files in the directory of a package. */
export const readLicenceFiles = (directory) => readMatching(directory, /^(licen[cs]e|notice|copying)\b/i);

/** Reads a package's licence. Without a licence file, it uses the README and the headers of the bundled `sources`. */
function readPackage(directory, sources) {
  const read = (path) => readFileSync(resolve(directory, path), "utf8");
  const { name, version, license, licenses } = JSON.parse(read("package.json"));
  const texts = readLicenceFiles(directory);
  if (texts.length === 0)
    texts.push(
      ...readMatching(directory, /^readme\.md$/i).flatMap(
        (text) => /(?<=\n#+ licen[cs]e\n).*?(?=\n#|$)/is.exec(text) ?? [],
      ),
      ...sources.flatMap((path) => /^\/\/ Copyright.*\n(?:\/\/.*\n)*/.exec(read(path)) ?? []),
    );
  // `licenses` is the field's deprecated form, which ssh2 uses.
  return { name, version, license: license ?? licenses?.map(({ type }) => type).join(" OR "), texts };
}
