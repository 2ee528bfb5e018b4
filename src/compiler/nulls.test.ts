/** Tests that setting an argument to null is the same as omitting it. */
import { describe, expect, it } from "vitest";
import { emitHcl } from "./emit/hcl.ts";
import { compileText, inCircuit, validStep } from "./testing/marked-source.ts";

const body = (text: string): string | undefined => {
  const configuration = compileText(text);
  expect(configuration.diagnostics).toEqual([]);
  // Comments are removed because the header checksum and the source line numbers differ.
  return emitHcl(configuration)
    .get("main.circuit.tf")
    ?.replace(/^#.*\n/gm, "");
};

const handler =
  'handler "reload" {\n    service {\n      name   = "nginx"\n      action = "reload"\n    }\n  }';

describe("null arguments", () => {
  it.each(["when", "on_remove", "run_once", "run_on", "notify", "ignore_errors", "depends_on", "ssh"])(
    "treats a null %s in a step as omitted",
    (name) => {
      expect(body(inCircuit(`  ${validStep("a", `    ${name} = (null)`)}`))).toBe(
        body(inCircuit(`  ${validStep("a")}`)),
      );
    },
  );

  it.each(["ssh", "depends_on", "order", "on_failure", "on_host_removed", "on_unreachable"])(
    "treats a null %s in a circuit as omitted",
    (name) => {
      expect(body(inCircuit(`  ${validStep("a")}\n  ${name} = null`))).toBe(
        body(inCircuit(`  ${validStep("a")}`)),
      );
    },
  );

  it("treats a null ssh in a handler as omitted", () => {
    const step = validStep("a", "    notify = [handler.reload]");
    const without = inCircuit(`  ${step}\n  ${handler}`);
    expect(body(without.replace("service {", "ssh = null\n    service {"))).toBe(body(without));
  });

  it.each([
    ["rollout", "batch"],
    ["rollout", "max_failures"],
    ["rollout", "pause"],
  ])("treats a null %s.%s as omitted", (block, name) => {
    const { circuits, diagnostics } = compileText(inCircuit(`  ${block} {\n    ${name} = null\n  }`));
    expect(diagnostics).toEqual([]);
    expect(circuits[0]!.rollout).toEqual({ batch: undefined, maxFailures: undefined, pause: undefined });
  });

  it("treats null settings in retries as omitted", () => {
    const text = inCircuit(
      `  ${validStep("a", "    retries {\n      attempts = null\n      interval = null\n    }")}`,
    );
    expect(compileText(text).diagnostics).toEqual([]);
    expect(compileText(text).resources[0]!.origin!.retries).toEqual({
      attempts: undefined,
      interval: undefined,
    });
  });
});
