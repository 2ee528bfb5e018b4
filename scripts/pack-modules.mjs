/**
 * Builds the pack from which the CLI loads its modules (`src/platform/v8/module-pack.ts`).
 *
 * An ordinary bundle initializes every module that a command could reach. In the pack, an import is resolved when it is first
 * used, as with the `import defer` proposal, so a run compiles only the modules that it needs. This requires that importing a
 * module has no side effects, which package.json already declares, and that no module exports a `let`.
 */
import { hash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { relative } from "node:path";
import { transform } from "esbuild";
import { build } from "./bundled-packages.mjs";

const isOwnModule = (path) => path.endsWith(".ts") && !path.includes("node_modules/");

/** Returns the name of a package, or of its scope. The packages of a scope may share state, so they must not be copied. */
const getPackageName = (specifier) => specifier.split("/")[0];

/**
 * Writes the modules that `options.entryPoints` can reach to `outfile`. Each source file is one module, whose ID is its
 * path. So is each npm package together with its dependencies.
 *
 * @param {import("esbuild").BuildOptions} options the options of an ordinary bundle
 */
export async function packModules(options, outfile) {
  const { metafile } = await build({ ...options, outdir: "unused", write: false, metafile: true });
  const files = Object.keys(metafile.inputs).filter(isOwnModule);
  // Other imports, such as shell scripts, are copied into their importers.
  const imports = files.flatMap((importer) =>
    metafile.inputs[importer].imports.flatMap(({ path, original: specifier, external }) => {
      const isPackage = path.includes("node_modules/");
      return external || !(isPackage || isOwnModule(path))
        ? []
        : {
            importer,
            specifier,
            isPackage,
            id: isPackage ? `npm:${specifier}` : path,
            isEsm: !isPackage || metafile.inputs[path].format === "esm",
          };
    }),
  );
  const specifiers = [...new Set(imports.flatMap((one) => (one.isPackage ? one.specifier : [])))].sort();
  const modules = await Promise.all([
    compileFiles(options, files, imports),
    ...[...new Set(specifiers.map(getPackageName))].map((name) =>
      compilePackage(
        options,
        name,
        specifiers.filter((one) => getPackageName(one) === name),
      ),
    ),
  ]);
  // The digest identifies the code cache, which therefore remains valid in a container image or a restored CI cache.
  const entries = [...modules.flat(), ["sha256", hash("sha256", JSON.stringify(modules))]];
  let end = 0;
  const index = entries.map(([id, code]) => {
    const size = Buffer.byteLength(code);
    end += size;
    return [id, [end - size, size]];
  });
  await writeFile(
    outfile,
    [`${JSON.stringify(Object.fromEntries(index))}\n`, ...entries.map(([, code]) => code)].join(""),
  );
}

/** Returns the ID and the code of each source file. */
async function compileFiles(options, files, imports) {
  const { absWorkingDir: root, target, minifyWhitespace, minifySyntax, lineLimit } = options;
  const ids = new Map(imports.map(({ importer, specifier, id }) => [`${importer} ${specifier}`, id]));
  const esmIds = new Set(imports.flatMap(({ id, isEsm }) => (isEsm ? id : [])));
  const keepApart = {
    name: "keep-modules-apart",
    setup: ({ onResolve }) =>
      onResolve({ filter: /./ }, ({ importer, path }) => {
        const id = ids.get(`${relative(root, importer)} ${path}`);
        return id && { path: id, external: true };
      }),
  };
  const { outputFiles } = await build({
    ...options,
    entryPoints: files.map((path) => ({ in: path, out: path })),
    plugins: [keepApart, ...options.plugins],
    outdir: "unused",
    write: false,
    minifyWhitespace: false,
    minifySyntax: false,
    lineLimit: 0,
  });
  const settings = { target, minifyWhitespace, minifySyntax, lineLimit, treeShaking: true };
  return Promise.all(
    outputFiles.map(async ({ path, text }) => [
      relative(`${root}/unused`, path).replace(/\.js$/, ""),
      (await transform(deferImports(text, esmIds), settings)).code,
    ]),
  );
}

/**
 * Rewrites esbuild's CommonJS output, which reads each import as `import_MODULE.NAME`. Each such read becomes a variable
 * that is set at its first use, so that hot code does not pay for the laziness.
 */
function deferImports(code, esmIds) {
  const loads = new Map();
  const variables = new Map();
  const body = code
    // ES modules need no conversion, which would replace their default export with their namespace.
    .replace(/__toESM\((require\("([^"]+)"\))(?:, 1)?\)/g, (converted, load, id) =>
      esmIds.has(id) ? load : converted,
    )
    .replace(/^var (import_\w+) = (.*require\(.*);$/gm, (_, name, load) => {
      loads.set(name, { loader: `$load${loads.size}`, load });
      return "";
    })
    .replace(/\b(import_\w+)\.([\w$]+)/g, (read, name, member) => {
      if (!loads.has(name)) return read;
      const variable = variables.getOrInsert(read, `$${variables.size}`);
      return `(${variable} ??= ${loads.get(name).loader}().${member})`;
    })
    // esbuild's helpers would define each export twice, which takes long for an index file.
    .replace(
      /^var (\w+_exports) = \{\};\n__export\(\1, \{\n(.*?)\n\}\);\nmodule\.exports = __toCommonJS\(\1\);$/ms,
      (_, name, list) =>
        `var ${name} = module.exports = {${list.replace(/^ {2}(\S+): \(\) => (.*?),?$/gm, "get $1() { return $2; },")}};`,
    );
  const unresolved = body.match(/\bimport_\w+/g)?.find((name) => loads.has(name));
  if (unresolved !== undefined)
    throw new Error(`Failed to defer ${unresolved}. Has esbuild's output changed?`);
  const declarations = [
    ...variables.values(),
    ...[...loads.values()].map(({ loader, load }) => `${loader} = () => ${load}`),
  ];
  return `"use strict";${declarations.map((one) => `var ${one};`).join("")}${body}`;
}

/** Returns a module with the code of an npm package, and one module for each of its specifiers that is imported. */
async function compilePackage(options, name, specifiers) {
  const getters = specifiers.map((one) => `"${one}": () => require("${one}")`);
  const { outputFiles } = await build({
    ...options,
    entryPoints: undefined,
    stdin: { contents: `module.exports = { ${getters.join(", ")} };`, resolveDir: options.absWorkingDir },
    // That plug-in builds a bundle of its own for each build.
    plugins: options.plugins.filter((plugin) => plugin.name !== "with-plugin-thread"),
    write: false,
  });
  return [
    [`package:${name}`, outputFiles[0].text],
    ...specifiers.map((one) => [`npm:${one}`, `module.exports = require("package:${name}")["${one}"]();\n`]),
  ];
}
