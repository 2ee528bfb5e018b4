/**
 * Bundles the Temporal SDK. The client becomes a part of the CLI that is loaded on demand. The worker becomes the
 * optional package `conn3x-worker`, because it needs a native library.
 */
import { copyFile, mkdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { bundleOptions } from "./bundle.mjs";
import { build } from "./bundled-packages.mjs";

const require = createRequire(import.meta.url);
const workerDirectory = dirname(require.resolve("@temporalio/worker"));

/** The package that contains the SDK's native library for each platform. */
export const nativePackage = "@temporalio/core-bridge";

/** Adapts the SDK's references to its own files, which are elsewhere or missing after bundling. */
const relocateSdkFiles = {
  name: "relocate-sdk-files",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\.\/releases\/.*\.node$/ }, ({ path }) => ({
      path: join(nativePackage, path),
      external: true,
    }));
    // The workflow is bundled at build time, so workers do not need webpack.
    onResolve({ filter: /\/bundler(\.js)?$/ }, ({ path }) => ({ path, external: true }));
    onLoad({ filter: /@temporalio\/worker\/lib\/.*\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, "utf8"))
        .replace("require.resolve('./workflow-worker-thread')", "`${__dirname}/workflow-thread.cjs`")
        .replace(/require\.resolve\(('[^']+')\)/g, "$1"),
    }));
  },
};

/** Replaces the modules that a workflow's sandbox lacks, in the same way as the SDK's bundler. */
const withSandboxModules = {
  name: "sandbox-modules",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:)?(assert|url|util)$/ }, ({ path }) => ({
      path: join(workerDirectory, "workflow/module-overrides", `${path.replace("node:", "")}.js`),
    }));
    onResolve({ filter: /^__temporal_custom_/ }, ({ path }) => ({ path, namespace: "empty" }));
    onLoad({ filter: /.*/, namespace: "empty" }, () => ({ contents: "module.exports = {};" }));
  },
};

/**
 * Bundles the workflow in the format of the SDK's `bundleWorkflowCode`, which takes several seconds with webpack. The
 * modules of this bundle are not isolated between workflows, so the worker must set `reuseV8Context: false`.
 */
function buildWorkflow(outfile) {
  const { absWorkingDir } = bundleOptions("");
  const { version: sdkVersion } = require(join(workerDirectory, "../package.json"));
  const contents = `
    exports.api = require("@temporalio/workflow/internal/worker-interface");
    require("@temporalio/workflow/internal/global-overrides").overrideGlobals();
    exports.importWorkflows = () => require("./src/fleet/temporal/run-workflow.ts");
    exports.importInterceptors = () => [];`;
  return build({
    stdin: { contents, resolveDir: absWorkingDir },
    absWorkingDir,
    outfile,
    bundle: true,
    target: "node26",
    format: "iife",
    globalName: "__TEMPORAL__",
    banner: { js: `/* @temporalio/workflow-bundle ${JSON.stringify({ sdkVersion })} */` },
    plugins: [withSandboxModules],
    sourcemap: "inline",
    sourcesContent: false,
    legalComments: "none",
    logLevel: "warning",
  });
}

/** The build options of the SDK's bundles, without their entry points. */
const temporalBundleOptions = (version) => ({
  ...bundleOptions(version),
  external: [],
  // The SDK decodes the details of gRPC errors with protobufjs, so the plug-ins of the other bundles do not apply.
  plugins: [relocateSdkFiles],
  minifyWhitespace: true,
  outExtension: { ".js": ".cjs" },
});

/** Writes the client to `directory`. */
export const buildFleetClient = (directory, version) =>
  build({
    ...temporalBundleOptions(version),
    entryPoints: { "conn3x-temporal": "src/fleet/temporal/client-library.ts" },
    outdir: directory,
  });

/** Writes the files of the worker package to `directory`. */
export async function buildWorker(directory, version) {
  const entryPoints = {
    index: "src/fleet/worker/worker-library.ts",
    "workflow-thread": join(workerDirectory, "workflow/workflow-worker-thread.js"),
  };
  const sourceMapLibrary = dirname(createRequire(join(workerDirectory, "index.js")).resolve("source-map"));
  await mkdir(directory, { recursive: true });
  await Promise.all([
    build({ ...temporalBundleOptions(version), entryPoints, outdir: directory }),
    buildWorkflow(join(directory, "workflow.js")),
    copyFile(join(sourceMapLibrary, "lib/mappings.wasm"), join(directory, "mappings.wasm")),
  ]);
}
