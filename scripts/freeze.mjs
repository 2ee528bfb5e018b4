/** Bundles the command that freezes a release into `dist/stories`. It does not build the product that the command runs. */
import { resolve } from "node:path";
import { buildProgram } from "./bundle.mjs";

await buildProgram("test/compatibility/main.ts", resolve("dist/stories/freeze.cjs"), "0.0.0");
