/** Tests step names in place of addresses with OpenTofu and Terraform. */
import { describe, vi } from "vitest";
import { defineStepNameTests, useStepNameSite } from "../integration/cli/step-names-suite.ts";
import { findEngines, withTitles } from "./engine.ts";

vi.setConfig({ testTimeout: 240_000 });

describe.each(withTitles(findEngines()))("%s", (_, { program }) => {
  defineStepNameTests(useStepNameSite(program));
});
