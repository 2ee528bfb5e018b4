/**
 * How programs are bundled, by the build and by tests alike. CommonJS, because `ssh2` requires modules dynamically, which an ESM
 * bundle cannot; native add-ons stay outside and are optional.
 */
import { createHash } from "node:crypto";
import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { build } from "esbuild";
import { shellStart } from "./shell-start.mjs";
import { esbuildShellText } from "./shell-text.mjs";

/**
 * gRPC's transport requires a parser of `.proto` files, and with it protobufjs, for two services that nothing here offers
 * (channelz, ORCA), when one of them is asked for. Messages have a codec of their own (`src/platform/grpc`).
 */
const withoutProtoFiles = {
  name: "without-proto-files",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path }) => ({ path, namespace: "absent" }));
    onLoad({ filter: /.*/, namespace: "absent" }, ({ path }) => ({
      contents: `throw new Error("${path} is not part of this program");`,
    }));
  },
};

/** CEL's evaluator has 600 kB, which a run without such policies should not have to read. */
const celApart = {
  name: "cel-apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/cel-library\.ts$/ }, () => ({ path: "./conn3x-cel.cjs", external: true })),
};

/** Puts the bundle of the worker thread for plug-ins into a program as text. */
const withPluginThread = {
  name: "with-plugin-thread",
  async setup({ initialOptions: options }) {
    const entryPoints = ["src/plugins/program/thread.ts"];
    const { outputFiles } = await build({
      ...bundleOptions(""),
      entryPoints,
      plugins: [esbuildShellText],
      write: false,
    });
    options.define = { ...options.define, pluginThreadSource: JSON.stringify(outputFiles[0].text) };
  },
};

export const bundleOptions = (version) => ({
  absWorkingDir: join(import.meta.dirname, ".."),
  bundle: true,
  platform: "node",
  target: "node20",
  format: "cjs",
  external: ["*.node", "cpu-features"],
  define: { CONN3X_VERSION: JSON.stringify(version) },
  plugins: [celApart, withoutProtoFiles, withPluginThread, esbuildShellText],
  legalComments: "none",
  logLevel: "warning",
});

const programOptions = (entry, version) => ({
  ...bundleOptions(version),
  entryPoints: [entry],
  // `require` instead: an `import()` first scans all of the file for what it exports.
  supported: { "dynamic-import": false },
  // Less to read at every start, and no comments, so that the file is ASCII. Names stay, for reports of defects.
  minifyWhitespace: true,
  lineLimit: 1000,
});

export async function buildProgram(entry, outfile, version, start = "#!/usr/bin/env node", define = {}) {
  const options = programOptions(entry, version);
  await build({ ...options, outfile, banner: { js: start }, define: { ...options.define, ...define } });
  await chmod(outfile, 0o755);
}

/** One file, as engines expect it: `provider/launcher.ts` with the bundle of `entry` inside. */
export async function buildProvider(entry, directory, version) {
  const [{ text }] = (await build({ ...programOptions(entry, version), write: false })).outputFiles;
  await buildProgram(
    "provider/launcher.ts",
    join(directory, "terraform-provider-conn3x"),
    version,
    shellStart,
    {
      bundleSource: JSON.stringify(text),
      bundleSha256: JSON.stringify(createHash("sha256").update(text).digest("hex")),
    },
  );
}

/** What carries commands out is in a file of its own: parsing it would triple the time that `conn3x version` takes. */
export async function buildCli(directory, version) {
  await Promise.all([
    buildProgram("src/cli/main.ts", join(directory, "conn3x.cjs"), version),
    buildProgram("src/cli/cli.ts", join(directory, "conn3x-commands.cjs"), version, ""),
    build({
      ...bundleOptions(version),
      entryPoints: {
        "conn3x-analyzer": "src/analyzers/forms/script-host.ts",
        "conn3x-typescript": "src/analyzers/forms/typescript-hooks.ts",
        "conn3x-cel": "src/analyzers/forms/cel-library.ts",
      },
      outdir: directory,
      outExtension: { ".js": ".cjs" },
    }),
  ]);
}
