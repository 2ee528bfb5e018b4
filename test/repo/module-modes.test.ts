/** Checks that no ready-made module consents to publishing a secret of its caller, whichever variable holds it. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const circuits = join(import.meta.dirname, "../../circuits");

/** Returns the paths of the files that a module gives a world-readable mode explicitly, instead of a `default_mode`. */
const listPublicFiles = (text: string) =>
  [...text.matchAll(/^ {4}(?!directory )\w+ \{\n.*?^ {4}\}$/gms)]
    .filter(([block]) => /^ {6}(?:create_|file_)?mode += (?!"\d{3}0")/m.test(block))
    .map(([block]) => /path += "(.*)"/.exec(block)?.[1]);

const readModules = () =>
  globSync("*/*.circuit.hcl", { cwd: circuits })
    .toSorted()
    .map((name) => ({ name, text: readFileSync(join(circuits, name), "utf8") }));

test("only certificates and the files in closed directories have a world-readable mode", () => {
  const found = readModules().flatMap(({ text }) => listPublicFiles(text));
  expect(found).toEqual([
    "${local.directory}/ca.crt",
    "${local.directory}/${each.key}.crt",
    "${local.directory}/main.circuit.hcl",
    "${local.directory}/allowed_signers",
    "${local.home}/.ssh/known_hosts",
  ]);
});

test("a private group other than root follows the package that creates it", () => {
  const found = readModules().flatMap(({ name, text }) => {
    const [beforePackage = ""] = text.split(/^ {4}package \{$/m);
    return /private_group += (?!"root")/.test(beforePackage) ? [name] : [];
  });
  expect(found).toEqual([]);
});
