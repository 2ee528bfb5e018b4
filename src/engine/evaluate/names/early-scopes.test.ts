import { expect, test } from "vitest";
import { providerSchema } from "../../../core/create-provider.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { isUnknown, objectValue, stringValue } from "../../../values/value.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { DiagnosticCollector } from "../diagnostic-collector.ts";
import { loadForEvaluation } from "../load-configuration.ts";
import { getEarlyScopes } from "./early-scopes.ts";
import { createFunctions } from "./functions.ts";

test("evaluates a local value again after an ephemeral resource has been opened", () => {
  const configuration = parseTestConfiguration(`
    ephemeral "conn3x_age" "login" { path = "login.age" }
    locals {
      inner = ephemeral.conn3x_age.login.content
      outer = local.inner
    }`);
  const planTime = new Date();
  const functions = createFunctions(".", { planTime });
  const options = { configuration, schema: providerSchema, variables: [], functions, planTime };
  const { evalContext } = loadForEvaluation(options, new DiagnosticCollector());
  const read = () =>
    evaluate(configuration.locals.get("outer")!.expression, getEarlyScopes(evalContext).scope({})).value;
  expect(isUnknown(read())).toBe(true);
  const opened = objectValue(new Map([["content", stringValue("swordfish")]]));
  evalContext.ephemeralValues.set("ephemeral.conn3x_age.login", opened);
  expect(read().data).toBe("swordfish");
});
