/** @module Compares the engines while one host is unavailable. */
import { generateEditScenario } from "../../stories/comparison/edit-scenarios.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineComparisons } from "./comparison-suite.ts";

describeLab("generated edits on three hosts", () => {
  defineComparisons({
    "a dead host and a frozen one": (stages, seed) => generateEditScenario(stages, seed, ["dead", "frozen"]),
  });
});
