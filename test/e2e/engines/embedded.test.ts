/** Runs the core workflow tests on two real hosts with the built CLI and the embedded engine. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { defineWorkflowTests, type EngineDriver } from "../workflow-suite.ts";

const embedded: EngineDriver = {
  prepare: async () => undefined,
  plan: (directory, ...options) => conn3x(directory, "plan", "-detailed-exitcode", ...options),
  apply: (directory, ...options) => conn3x(directory, "apply", "-auto-approve", ...options),
  destroy: (directory) => conn3x(directory, "destroy", "-auto-approve"),
};

describeLab("embedded engine", () => {
  const lab = labHosts(2);
  defineWorkflowTests(embedded, () => lab);
});
