/** Bundles the runner of bad commits into `dist/stories`. It does not build the product that the runner tests. */
import { resolve } from "node:path";
import { buildProgram } from "./bundle.mjs";

await buildProgram("test/stories/bad-commits/main.ts", resolve("dist/stories/bad-commits.cjs"), "0.0.0");
