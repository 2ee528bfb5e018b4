/** @module Compares the engines after edits and reordered circuits. This file is the sample for Terraform. */
import { generateEditScenario } from "../../stories/comparison/edit-scenarios.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { listRunners } from "../engines/changing-hosts.ts";
import { defineComparisons, listTofuRunners } from "./comparison-suite.ts";

describeLab("generated edits on three hosts", () => {
  defineComparisons(
    {
      "edits and reordered circuits": (stages, seed) =>
        generateEditScenario(stages, seed, ["none", "reorder", "none", "none"]),
    },
    [...listTofuRunners(), ...listRunners("plain").filter(({ engine }) => engine?.name === "terraform")],
  );
});
