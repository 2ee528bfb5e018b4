/** @module Compares the engines after a failure on one host, and after a kill. */
import { generateEditScenario } from "../../stories/comparison/edit-scenarios.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineComparisons } from "./comparison-suite.ts";

describeLab("generated edits on three hosts", () => {
  defineComparisons({
    "a failing step, a failing handler and a kill": (stages, seed) =>
      generateEditScenario(stages, seed, ["failing step", "failing handler", "kill"]),
  });
});
