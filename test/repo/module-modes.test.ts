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

test("only certificates and the files in closed directories have a world-readable mode", () => {
  const found = globSync("*/*.circuit.hcl", { cwd: circuits })
    .toSorted()
    .flatMap((name) => listPublicFiles(readFileSync(join(circuits, name), "utf8")));
  expect(found).toEqual([
    "${local.directory}/ca.crt",
    "${local.directory}/${each.key}.crt",
    "${local.directory}/main.circuit.hcl",
    "${local.directory}/allowed_signers",
    "${local.home}/.ssh/known_hosts",
  ]);
});
