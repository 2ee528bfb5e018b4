/** Compares the engines on real hosts. See `engine-comparison.ts`. */
import { describeEngines } from "./alike.ts";

describeEngines("engines", "each");
