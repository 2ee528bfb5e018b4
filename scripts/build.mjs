/**
 * Bundles the programs and libraries into `dist/`.
 *
 *     npm run build -- --mirror DIR
 *
 * `--mirror` also writes a provider mirror to DIR, so that `tofu init` works offline. `--programs-only` skips the
 * libraries and their type declarations, which take most of the build time.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { buildCli, buildProgram, buildProvider, bundleOptions } from "./bundle.mjs";
import { buildFleetClient, buildWorker } from "./bundle-fleet.mjs";
import { build, mergePackages, recordPackages } from "./bundled-packages.mjs";
import { layOutMirror } from "./mirror.mjs";
import { writeNotices } from "./notices.mjs";
import { loadReference } from "./reference.mjs";

const { mirror, "programs-only": programsOnly } = parseArgs({
  options: { mirror: { type: "string" }, "programs-only": { type: "boolean" } },
}).values;
// `npm run` changes to the package directory, but the argument is relative to the directory where npm was called.
const mirrorDirectory = mirror && resolve(process.env.INIT_CWD ?? "", mirror);

const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

/**
 * The entry points of the libraries that package.json exports. Their type declarations are built from the same sources.
 */
const libraries = {
  api: "src/sdk/api/index.ts",
  constructs: "src/sdk/constructs/index.ts",
  kind: "src/sdk/kind/index.ts",
};
/**
 * Build options for the testing library. It must be ESM to import Vitest, but its bundled dependencies still need
 * `require`.
 */
const testing = {
  entryPoints: { "kind-testing": "src/sdk/testing/index.ts" },
  format: "esm",
  outExtension: { ".js": ".mjs" },
  banner: {
    js: 'import { createRequire as conn3xRequire } from "node:module"; const require = conn3xRequire(import.meta.url), __dirname = import.meta.dirname;',
  },
};

const root = fileURLToPath(new URL("..", import.meta.url));
process.chdir(root);
await rm("dist", { recursive: true, force: true });
const provider = await recordPackages(() =>
  buildProvider("provider/main.ts", resolve("dist/provider"), version),
);
const worker = await recordPackages(() => buildWorker(resolve("dist/worker"), version));
const others = await recordPackages(() =>
  Promise.all([
    buildCli(resolve("dist"), version),
    buildFleetClient(resolve("dist"), version),
    build({
      ...bundleOptions(version),
      entryPoints: ["src/sdk/conformance/conformance.ts"],
      outfile: "dist/conn3x-conformance.cjs",
      alias: { vitest: "./src/sdk/conformance/runner.ts" },
    }),
    programsOnly || buildLibraries(),
  ]),
);
writeNotices("dist/provider", "terraform-provider-conn3x", provider);
writeNotices("dist/worker", "conn3x-worker", worker);
writeNotices("dist", "conn3x", mergePackages(provider, others));

// These programs are not published. The build must also work if the test directory is absent.
await Promise.all(
  Object.entries({ lab: "test/support/lab/main.ts", bench: "test/bench/main.ts" })
    .filter(([, entry]) => existsSync(entry))
    .map(([name, entry]) => buildProgram(entry, resolve(`dist/${name}.cjs`), version)),
);

// The provider's file name has no extension, so Node.js reads its module type from the nearest package.json.
await writeFile("dist/package.json", '{ "type": "commonjs" }\n');

async function buildLibraries() {
  const common = { ...bundleOptions(version), outdir: "dist", outExtension: { ".js": ".cjs" } };
  const [{ constructKinds, constructCircuits, manPage }] = await Promise.all([
    loadReference("step-kind-typings", "ready-made-circuit-typings", "man-page"),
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

/** Writes the type declarations of the libraries' exports and of every type that they reference. */
async function emitTypes() {
  const program = fileURLToPath(new URL("../node_modules/typescript/bin/tsc", import.meta.url));
  const child = spawn(process.execPath, [program, "-p", "scripts/types.json"], { stdio: "inherit" });
  const [status] = await once(child, "close");
  if (status !== 0) throw new Error("Failed to generate the type declarations of the libraries.");
}

if (mirrorDirectory) {
  const built = await layOutMirror(mirrorDirectory);
  process.stdout.write(`Wrote provider version ${built} to the mirror ${mirrorDirectory}\n`);
}
