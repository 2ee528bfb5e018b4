/** `npm run docs`: writes docs/reference and the types of `conn3x/constructs` from the definitions of kinds, circuits and commands. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { codesModule, diagnosticsPage, findDiagnosticCodes } from "./diagnostic-codes.mjs";
import { loadReference } from "./reference.mjs";

const root = new URL("..", import.meta.url).pathname;
const target = join(root, "docs/reference");
const { referencePages, constructKinds, constructCircuits, explanationLinks } = await loadReference(
  "pages",
  "errors-page",
  "construct-kinds",
  "construct-circuits",
);
const uses = findDiagnosticCodes();
const pages = new Map([...referencePages(), ["diagnostics.md", diagnosticsPage(uses, explanationLinks())]]);
await rm(target, { recursive: true, force: true });
for (const [path, text] of pages) {
  await mkdir(dirname(join(target, path)), { recursive: true });
  await writeFile(join(target, path), text);
}
await writeFile(join(root, "src/sdk/constructs/kinds.generated.ts"), constructKinds("source"));
await writeFile(join(root, "src/sdk/constructs/circuits.generated.ts"), await constructCircuits("source"));
await writeFile(join(root, "src/cli/explain/diagnostic-codes.generated.ts"), codesModule(uses));
process.stdout.write(`${pages.size} pages in docs/reference\n`);
