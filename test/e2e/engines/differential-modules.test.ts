/**
 * Compares the engines on real hosts with a configuration that uses modules. See `engine-comparison.ts`.
 *
 * @module-tag exhaustive
 */
import { describeEngines } from "./alike.ts";
import { renderWithModules } from "./story.ts";

describeEngines("engines with modules", "in turns", renderWithModules);
