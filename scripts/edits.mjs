/** Bundles the runner of generated edits into `dist/stories`. It does not build the product that the runner tests. */
import { resolve } from "node:path";
import { buildProgram } from "./bundle.mjs";

await buildProgram("test/stories/edits/main.ts", resolve("dist/stories/edits.cjs"), "0.0.0");
