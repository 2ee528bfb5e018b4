/**
 * @module Module hooks that import TypeScript. They preserve line numbers. Node's own support has no enums and no imports
 * without an extension.
 */
import { readFileSync } from "node:fs";
import type { LoadHookSync, ResolveHookSync } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { transform } from "sucrase";

/** Resolves imports as tsc does, so that `./util` and `./util.js` can refer to `./util.ts`. */
export const resolve: ResolveHookSync = (specifier, context, next) => {
  try {
    return next(specifier, context);
  } catch (error) {
    if (!specifier.startsWith(".") || /\.m?ts$/.test(specifier)) throw error;
    const isDirectory = (error as NodeJS.ErrnoException).code === "ERR_UNSUPPORTED_DIR_IMPORT";
    return next(
      isDirectory ? `${specifier}/index.ts` : specifier.replace(/(?:\.(m?)js)?$/, ".$1ts"),
      context,
    );
  }
};

export const load: LoadHookSync = (url, context, next) => {
  if (!/^file:.*\.m?ts$/.test(url)) return next(url, context);
  const filePath = relative(".", fileURLToPath(url));
  const text = readFileSync(filePath, "utf8");
  const { code } = transform(text, { transforms: ["typescript"], disableESTransforms: true, filePath });
  return { format: "module", source: code, shortCircuit: true };
};
