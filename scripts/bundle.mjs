/**
 * Bundles programs for both the build and the tests. The output is CommonJS because `ssh2` calls `require` dynamically,
 * which fails in an ESM bundle. Native add-ons are optional and are not bundled.
 */
import { hash } from "node:crypto";
import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { build } from "./bundled-packages.mjs";
import { packModules } from "./pack-modules.mjs";
import { shellStart } from "./shell-start.mjs";
import { esbuildShellText } from "./shell-text.mjs";

/**
 * Replaces optional dependencies of our libraries with a module that throws. The gRPC library needs its `.proto` parser
 * only for channelz and ORCA, which Conn3x does not serve. The others are native add-ons.
 */
const withoutOptionalPackages = {
  name: "without-optional-packages",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^(?:@grpc\/proto-loader|cpu-features|kerberos|pg-native)$/ }, ({ path }) => ({
      path,
      namespace: "absent",
    }));
    onLoad({ filter: /.*/, namespace: "absent" }, ({ path }) => ({
      contents: `module.exports = null;
        throw Object.assign(new Error("${path} is not part of this program"), { code: "MODULE_NOT_FOUND" });`,
    }));
  },
};

/** Leaves out the HTTP agents of `ssh2`, which would load the HTTP and TLS modules of Node.js for every login. */
const withoutSshHttpAgents = {
  name: "without-ssh-http-agents",
  setup: ({ onLoad }) =>
    onLoad({ filter: /\/ssh2\/lib\/http-agents\.js$/ }, () => ({ contents: "module.exports = {};" })),
};

/** Keeps the 600 kB CEL evaluator in a separate bundle, so that only runs with CEL policies load it. */
const separateCelBundle = {
  name: "cel-apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/cel-library\.ts$/ }, () => ({ path: "./conn3x-cel.cjs", external: true })),
};

/** Keeps the AWS SDK in a separate bundle, so that only runs with the `s3` backend load it. */
const separateAwsBundle = {
  name: "aws-apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/aws-library\.ts$/ }, () => ({ path: "./conn3x-aws.cjs", external: true })),
};

/** Keeps the Temporal client in a separate bundle, which `bundle-fleet.mjs` builds. Only runs on workers load it. */
const separateTemporalBundle = {
  name: "temporal-apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/client-library\.ts$/ }, () => ({
      path: "./conn3x-temporal.cjs",
      external: true,
    })),
};

/** Keeps the 500 kB of character tables in a separate bundle, so that only runs that use a legacy encoding load them. */
const separateCharsetBundle = {
  name: "charsets-apart",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^iconv-lite$/ }, () => ({ path: "./conn3x-charsets.cjs", external: true })),
};

/** Leaves out the module that tracks V8's flags, because `module-loader.ts` provides its own copy. */
const useLoaderFlags = {
  name: "loader-flags",
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/v8\/flags\.ts$/ }, () => ({ path: "src/platform/v8/flags.ts", external: true })),
};

/** Embeds the bundle of the plug-in worker thread in a program as a string. */
const withPluginThread = {
  name: "with-plugin-thread",
  async setup({ initialOptions: options }) {
    const entryPoints = ["src/plugins/program/thread.ts"];
    const { outputFiles } = await build({
      ...bundleOptions(""),
      entryPoints,
      plugins: [esbuildShellText],
      // `pack-modules.mjs` would mistake the names of its imports for those of the module that contains the string.
      minify: true,
      write: false,
    });
    options.define = { ...options.define, pluginThreadSource: JSON.stringify(outputFiles[0].text) };
  },
};

/** Bundles the age library as a string, which `src/secrets/age/age-thread.ts` runs in a worker thread. */
async function bundleAgeLibrary() {
  const options = bundleOptions("");
  const { outputFiles } = await build({
    ...options,
    stdin: {
      contents: 'export { Decrypter, Encrypter, armor } from "age-encryption";',
      resolveDir: options.absWorkingDir,
    },
    plugins: [],
    minify: true,
    write: false,
  });
  return JSON.stringify(outputFiles[0].text);
}

/** Replaces `age-library.ts` with a module that returns the bundled library. */
const withAgeLibrary = {
  name: "age-library",
  setup: ({ onLoad }) =>
    onLoad({ filter: /\/age\/age-library\.ts$/ }, async () => ({
      contents: `export const getAgeLibrarySource = () => ${await bundleAgeLibrary()};`,
    })),
};

export const bundleOptions = (version) => ({
  absWorkingDir: join(import.meta.dirname, ".."),
  bundle: true,
  platform: "node",
  target: "node26",
  format: "cjs",
  external: ["*.node"],
  define: { CONN3X_VERSION: JSON.stringify(version) },
  plugins: [
    separateAwsBundle,
    separateCelBundle,
    separateCharsetBundle,
    separateTemporalBundle,
    withoutOptionalPackages,
    withoutSshHttpAgents,
    withPluginThread,
    withAgeLibrary,
    esbuildShellText,
  ],
  legalComments: "none",
  logLevel: "warning",
});

const programOptions = (entry, version) => ({
  ...bundleOptions(version),
  entryPoints: [entry],
  // Converts `import()` to `require`, because `import()` first scans the whole file for its exports.
  supported: { "dynamic-import": false },
  // Shorter code speeds up a start without the code cache, and removing comments keeps the file ASCII. Names are kept
  // for stack traces.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 1000,
});

export async function buildProgram(
  entry,
  outfile,
  version,
  { start = "#!/usr/bin/env node", end = "", define = {} } = {},
) {
  const options = programOptions(entry, version);
  await build({
    ...options,
    outfile,
    banner: { js: start },
    footer: { js: end },
    define: { ...options.define, ...define },
  });
  await chmod(outfile, 0o755);
}

/**
 * Returns the declaration of a function `readBundleSource` that returns the text. The text is stored in a comment, which V8 skips
 * in a quarter of the time that it needs to parse a string literal of the same length.
 */
function embedText(text) {
  const marker = "<end of comment>";
  if (text.includes(marker)) throw new Error(`The bundle must not contain "${marker}".`);
  const [start, end] = ["function bundleText(){/*", "*/}"];
  return `${start}${text.replaceAll("*/", marker)}${end}
function readBundleSource(){return String(bundleText).slice(${start.length},-${end.length}).replaceAll("${marker}","*/")}`;
}

/**
 * Builds the provider as the single file that engines expect: `provider/launcher.ts` with the bundle of `entry`
 * embedded.
 */
export async function buildProvider(entry, directory, version) {
  const options = programOptions(entry, version);
  const plugins = [useLoaderFlags, ...options.plugins];
  const [{ text }] = (await build({ ...options, plugins, write: false })).outputFiles;
  await buildProgram("provider/launcher.ts", join(directory, "terraform-provider-conn3x"), version, {
    start: shellStart,
    end: embedText(text),
    define: { bundleSha256: JSON.stringify(hash("sha256", text)) },
  });
}

/**
 * Builds the CLI, and the libraries that it shares with the provider and the APIs.
 * @param plugins further esbuild plug-ins for the commands
 */
export async function buildCli(directory, version, plugins = []) {
  const commands = programOptions("src/cli/cli.ts", version);
  await Promise.all([
    buildProgram("src/cli/main.ts", join(directory, "conn3x.cjs"), version),
    build({
      ...programOptions("src/cli/packed-cli.ts", version),
      outfile: join(directory, "conn3x-commands.cjs"),
    }),
    packModules(
      { ...commands, plugins: [...plugins, ...commands.plugins] },
      join(directory, "conn3x-modules.pack"),
    ),
    build({
      ...programOptions("src/engine/state/backend/s3/aws-library.ts", version),
      // Only the SDK's ES modules allow esbuild to omit the unused commands.
      mainFields: ["module", "main"],
      conditions: ["module"],
      outfile: join(directory, "conn3x-aws.cjs"),
    }),
    build({
      ...bundleOptions(version),
      entryPoints: {
        "conn3x-analyzer": "src/analyzers/loaders/script-host.ts",
        "conn3x-cel": "src/analyzers/loaders/cel-library.ts",
        "conn3x-charsets": "node_modules/iconv-lite/lib/index.js",
      },
      outdir: directory,
      outExtension: { ".js": ".cjs" },
    }),
  ]);
}
