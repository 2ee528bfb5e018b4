/**
 * Bundles what runs into `dist/`.
 *
 *     npm run build -- --mirror DIR
 *
 * lays the provider out in a directory as well, for `tofu init` without a network. `--programs-only` leaves out the libraries
 * and their types, which take most of the time.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { buildCli, buildProgram, buildProvider, bundleOptions } from "./bundle.mjs";
import { layOutMirror } from "./mirror.mjs";
import { loadReference } from "./reference.mjs";

const { mirror, "programs-only": programsOnly } = parseArgs({
  options: { mirror: { type: "string" }, "programs-only": { type: "boolean" } },
}).values;
// `npm run` changes to the package's directory; what was given is relative to where it was called.
const mirrorDirectory = mirror && resolve(process.env.INIT_CWD ?? "", mirror);

const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

/** What programs import: package.json says by which name. Their types are made from the same sources. */
const libraries = {
  api: "src/sdk/api/index.ts",
  constructs: "src/sdk/constructs/index.ts",
  kind: "src/sdk/kind/index.ts",
};
/** Imports vitest, which only a module can. What it bundles requires modules of Node all the same. */
const testing = {
  entryPoints: { "kind-testing": "src/sdk/testing/index.ts" },
  format: "esm",
  outExtension: { ".js": ".mjs" },
  banner: {
    js: 'import { createRequire as conn3xRequire } from "node:module"; const require = conn3xRequire(import.meta.url), __dirname = import.meta.dirname;',
  },
};

const root = new URL("..", import.meta.url).pathname;
process.chdir(root);
await rm("dist", { recursive: true, force: true });
await Promise.all([
  buildCli(resolve("dist"), version),
  buildProvider("provider/main.ts", resolve("dist/provider"), version),
  build({
    ...bundleOptions(version),
    entryPoints: ["src/sdk/conformance/conformance.ts"],
    outfile: "dist/conn3x-conformance.cjs",
    alias: { vitest: "./src/sdk/conformance/runner.ts" },
  }),
  // The product builds without its tests.
  ...Object.entries({ lab: "test/support/lab/main.ts", bench: "test/bench/main.ts" })
    .filter(([, entry]) => existsSync(entry))
    .map(([name, entry]) => buildProgram(entry, resolve(`dist/${name}.cjs`), version)),
  programsOnly || buildLibraries(),
]);

// Engines look for a provider by a name without an ending, which Node takes for what the nearest package.json says.
await writeFile("dist/package.json", '{ "type": "commonjs" }\n');

async function buildLibraries() {
  const common = { ...bundleOptions(version), outdir: "dist", outExtension: { ".js": ".cjs" } };
  const [{ constructKinds, constructCircuits, manPage }] = await Promise.all([
    loadReference("construct-kinds", "construct-circuits", "man-page"),
    emitTypes(),
    build({ ...common, entryPoints: libraries, external: [...common.external, "constructs"] }),
    build({ ...common, ...testing, external: [...common.external, "vitest"] }),
  ]);
  await writeFile("dist/types/src/sdk/constructs/kinds.generated.d.ts", constructKinds("declarations"));
  await writeFile(
    "dist/types/src/sdk/constructs/circuits.generated.d.ts",
    await constructCircuits("declarations"),
  );
  await writeFile("dist/conn3x.1", manPage(version));
}

/** Declarations of what the libraries export, and of all that these name. */
async function emitTypes() {
  const program = new URL("../node_modules/typescript/bin/tsc", import.meta.url).pathname;
  const child = spawn(process.execPath, [program, "-p", "scripts/types.json"], { stdio: "inherit" });
  const [status] = await once(child, "close");
  if (status !== 0) throw new Error("the types of the libraries could not be made");
}

if (mirrorDirectory) {
  const built = await layOutMirror(mirrorDirectory);
  process.stdout.write(`The provider ${built} is in the mirror ${mirrorDirectory}\n`);
}
