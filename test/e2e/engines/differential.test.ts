/**
 * Compares the engines on real hosts. See `engine-comparison.ts`. `workflow-suite.ts` runs a shorter scenario with each
 * engine.
 */
import { describeEngines } from "./engine-comparison.ts";

describeEngines("engines", "each");
