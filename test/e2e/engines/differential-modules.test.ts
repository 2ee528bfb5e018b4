/** Compares the engines on real hosts with a configuration that uses modules. See `engine-comparison.ts`. */
import { describeEngines } from "./engine-comparison.ts";
import { renderWithModules } from "./long-scenario.ts";

describeEngines("engines with modules", "in turns", renderWithModules);
