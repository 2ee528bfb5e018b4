/** Compares the engines on real hosts. See `engine-comparison.ts`. */
import { describeEngines } from "./engine-comparison.ts";

describeEngines("engines", "each");
