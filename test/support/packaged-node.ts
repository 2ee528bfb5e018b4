/** @module The Node.js that tests put into release packages. Unlike the one that runs the tests, it must be self-contained. */
import { join } from "node:path";
import { type Runtime, readRuntime } from "../../scripts/release/runtime.mjs";

/** The path of the executable. */
export const packagedNode = process.env.CONN3X_TEST_PACKAGED_NODE ?? process.execPath;

export const readPackagedRuntime = (): Runtime => readRuntime(join(packagedNode, "../.."));
