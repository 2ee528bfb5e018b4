/** Tests the write-only forms of edits with the external engines. */
import { findEngines } from "../../engines/engine.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createSecretEditFixture, defineSecretEditTests } from "./secret-edits-suite.ts";

describeLab("secret forms of edits with an external engine", () =>
  defineSecretEditTests(createSecretEditFixture(), findEngines()),
);
