/**
 * @module Module hooks that let Node 20 import TypeScript. They strip types without checking them, and preserve line
 * numbers.
 * Source: https://nodejs.org/docs/latest-v20.x/api/module.html#customization-hooks
 */
import { readFile } from "node:fs/promises";
import type { LoadHook, ResolveHook } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { transform } from "sucrase";

/** Resolves imports as tsc does, so that `./util` and `./util.js` can refer to `./util.ts`. */
export const resolve: ResolveHook = async (specifier, context, next) => {
  try {
    return await next(specifier, context);
  } catch (error) {
    if (!specifier.startsWith(".") || /\.m?ts$/.test(specifier)) throw error;
    const isDirectory = (error as NodeJS.ErrnoException).code === "ERR_UNSUPPORTED_DIR_IMPORT";
    return next(
      isDirectory ? `${specifier}/index.ts` : specifier.replace(/(?:\.(m?)js)?$/, ".$1ts"),
      context,
    );
  }
};

export const load: LoadHook = async (url, context, next) => {
  if (!/^file:.*\.m?ts$/.test(url)) return next(url, context);
  const filePath = relative(".", fileURLToPath(url));
  const text = await readFile(filePath, "utf8");
  const { code } = transform(text, { transforms: ["typescript"], disableESTransforms: true, filePath });
  return { format: "module", source: code, shortCircuit: true };
};
