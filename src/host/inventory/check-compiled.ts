/** @module Defines `provider::conn3x::check_compiled`, which stops a plan of outdated compiled files. */

import { hash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { checkAccess } from "../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { stringType } from "../../values/type.ts";
import type { ProviderFunction } from "./provider-function.ts";

/** Reports that compiled files do not match their sources, or cannot be compared with them. */
export class CompiledFileError extends Error {
  override readonly name = "CompiledFileError";
}

/** Hashes the text of a source file. Line endings and a byte order mark are ignored, because checkouts differ in them. */
export const hashSource = (text: string): string =>
  hash("sha256", text.replace(/^\ufeff/, "").replaceAll("\r\n", "\n"));

export const checkCompiled: ProviderFunction = {
  name: "check_compiled",
  description:
    "Fails if a circuit file was changed, added or deleted after it was compiled. Otherwise, it returns `true`. `conn3x compile` writes the calls of this function.",
  example: `locals {
  is_current = provider::conn3x::check_compiled(path.module, "web.circuit.hcl", "9f86d081...")
}`,
  params: [
    { name: "module", type: stringType, description: "The directory of the compiled files." },
    { name: "source", type: stringType, description: "The path of the source file, relative to `module`." },
    {
      name: "checksum",
      type: stringType,
      description: "The SHA-256 hash of the source when it was compiled.",
    },
  ],
  variadic: {
    name: "package_checksum",
    type: stringType,
    description: `For a downloaded module, the checksum that \`${lockFile}\` must contain.`,
  },
  call([module, source, checksum, pin], root) {
    let problem: string | undefined;
    try {
      const changes = listChanges(root, String(module), String(source), String(checksum));
      if (pin !== undefined && !isPinned(root, String(pin)))
        problem = `The module in ${module} does not match ${lockFile}. Run "conn3x init" and "conn3x compile", and plan again`;
      else if (changes.length > 0)
        problem = `The compiled files are out of date: ${changes.join(", ")}. Run "conn3x compile" and plan again`;
    } catch (error) {
      problem = `Failed to compare ${source} with its compiled file: ${systemErrorText(error)}`;
    }
    if (problem !== undefined) throw new CompiledFileError(problem);
    return true;
  },
};

const circuitFile = /^([^.].*\.circuit)\.hcl(?:\.json)?$/;

/** Describes the change to one source, and each circuit file next to it that has not been compiled. */
function listChanges(root: string, module: string, source: string, checksum: string): readonly string[] {
  const [name, directory] = [basename(source), resolve(root, module, dirname(source))];
  for (const path of [directory, resolve(root, module)]) checkAccess(path, "read");
  const names = existsSync(directory) ? readdirSync(directory).sort() : [];
  const circuits = names.filter((one) => circuitFile.test(one));
  const isCompiled = (other: string): boolean => {
    const stem = circuitFile.exec(other)![1];
    // A source in the other syntax has the same compiled file, so the existence of that file does not cover it.
    if (stem === circuitFile.exec(name)?.[1]) return other === name;
    return hasCompiledFile(resolve(root, module, stem!));
  };
  const show = (file: string): string => join(module, dirname(source), file);
  const isCopy = source !== name && resolve(root, module).includes("/conn3x_circuits/");
  const uncopied = isCopy ? listUncopiedFiles(names, resolve(root, module)) : [];
  const added = [...circuits.filter((one) => !isCompiled(one)), ...uncopied].map(
    (one) => `${show(one)} is new`,
  );
  if (names.includes(name)) {
    const isSame = hashSource(String(readRegularSync(join(directory, name)))) === checksum;
    return isSame ? added : [`${show(name)} was changed`, ...added];
  }
  // A directory without any circuit files was shipped without its sources. The exception is a root module that was
  // compiled in place, where the last circuit file must have been deleted.
  const isShipped = circuits.length === 0 && (source !== name || directory !== resolve(root));
  return isShipped ? [] : [`${show(name)} was deleted`, ...added];
}

/** Returns the hand-written OpenTofu files that are missing from the private copy of a module, which must have them all. */
const listUncopiedFiles = (names: readonly string[], copy: string): readonly string[] =>
  names.filter(
    (name) =>
      /^(?!\.|conn3x_(override|secrets)).*(?<!\.circuit)\.(tf|tofu)(\.json)?$/.test(name) &&
      ![name, name.replace(/\.tf(?=(\.json)?$)/, ".tofu")].some((one) =>
        hasCompiledFile(join(copy, `${one}.circuit`)),
      ),
  );

const hasCompiledFile = (stem: string): boolean =>
  [".tf", ".tf.json"].some((ending) => existsSync(stem + ending));

/** Any version counts as pinned if there is no lock file, as in the output of `compile -out`. */
function isPinned(root: string, checksum: string): boolean {
  const path = join(root, lockFile);
  return !existsSync(path) || readRegularSync(path).includes(checksum);
}
