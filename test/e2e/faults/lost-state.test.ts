/** Tests rule C19 with the CLI, which runs the embedded engine or an external one. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineLostStateTests } from "./lost-state-suite.ts";

describeLab("a run whose state and journal are lost", () =>
  defineLostStateTests(labHosts(1), "embedded", "cli"),
);
