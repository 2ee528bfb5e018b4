/** @module Compares the engines after a bad commit, and after its fix or revert. */
import { generateCommitScenario } from "../../stories/comparison/commit-scenarios.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineComparisons } from "./comparison-suite.ts";

describeLab("generated bad commits on three hosts", () => {
  defineComparisons({
    "a rollout": (stages, seed) => generateCommitScenario(stages, seed, "a rollout"),
    "a dead host": (stages, seed) => generateCommitScenario(stages, seed, "a dead host"),
  });
});
