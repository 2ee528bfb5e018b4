/** Bundles the CLI and the story runner into `dist/stories`, without the rest of the build. */
import { resolve } from "node:path";
import { buildCli, buildProgram } from "./bundle.mjs";

const directory = resolve("dist/stories");
await Promise.all([
  buildCli(directory, "0.0.0"),
  buildProgram("test/stories/main.ts", resolve(directory, "stories.cjs"), "0.0.0"),
]);
