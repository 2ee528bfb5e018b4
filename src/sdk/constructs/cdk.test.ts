import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as cdktf from "cdktf";
import * as cdktn from "cdktn";
import { afterAll, describe, expect, test } from "vitest";
import { Circuit, Conn3xProvider, command, expr, host, synthesize } from "./index.ts";

const outdir = mkdtempSync(join(tmpdir(), "conn3x-cdk-"));
afterAll(() => rmSync(outdir, { recursive: true }));

describe.each([
  ["cdktn", cdktn],
  ["cdktf", cdktf as unknown as typeof cdktn],
])(
  "%s",
  (_, { App, DataResource, Fn, Lazy, Op, TerraformOutput, TerraformStack, TerraformVariable, Token }) => {
    function open() {
      const app = new App({ outdir });
      const stack = new (class extends TerraformStack {})(app, "stack");
      new Conn3xProvider(stack, "conn3x");
      const blocks = () =>
        (synthesize(stack)["main.circuit.hcl.json"] as { circuit: { web: unknown[][] } }).circuit.web[0]!;
      return { app, stack, blocks, web: new Circuit(stack, "web") };
    }

    test.each<[expected: unknown, value: (v: cdktn.TerraformVariable) => unknown]>([
      [
        Array(6).fill("${var.v}"),
        (v) => [
          v.stringValue,
          v.numberValue,
          v.booleanValue,
          v.listValue,
          Token.asStringMap(v.value),
          Token.asNumberList(v.value),
        ],
      ],
      ["$${A:-${var.v}} 1-${var.v}0", (v) => `\${A:-${v.stringValue}} 1-${v.numberValue}0`],
      ['${upper("${host.name}")}', () => Fn.upper(`${host.name}`)],
      ['${upper("${host.name}-${var.v}")}', (v) => Fn.upper(`${host.name}-${v.stringValue}`)],
      ["${contains(host.groups, var.v)}", (v) => Fn.contains(host.groups, v.value)],
      ["${((1 + var.v) * 2)}", (v) => Op.mul(expr`1 + ${v.numberValue}`, 2)],
      ["on ${host.name}", () => Lazy.stringValue({ produce: () => `on ${host.name}` })],
    ])("resolves CDK tokens to %j", (expected, value) => {
      const { stack, web, blocks } = open();
      web.step(
        "a",
        command({ run: "true", triggers: value(new TerraformVariable(stack, "v", {})) as never }),
      );
      expect(blocks()[1]).toEqual({ step: { a: { command: { run: "true", triggers: expected } } } });
    });

    test("lets a circuit depend on a CDK resource and a CDK output refer to a step", () => {
      const { stack, web, blocks } = open();
      web.options.depends_on = [new DataResource(stack, "machine")];
      new TerraformOutput(stack, "o", {
        value: web.step("a", command({ run: "true" })).instances.web1?.stdout,
      });
      expect(blocks()[0]).toEqual({ depends_on: ["terraform_data.machine"] });
      expect(stack.toTerraform().output).toEqual({ o: { value: '${conn3x_command.web__a["web1"].stdout}' } });
    });

    test("reads a host address from another stack through remote state", () => {
      const { app, stack, web, blocks } = open();
      const other = new TerraformStack(app, "other");
      web.options.hosts = { a: new DataResource(other, "machine").id };
      stack.prepareStack();
      const [output] = Object.keys(other.toTerraform().output);
      const [state] = Object.keys(stack.toTerraform().data.terraform_remote_state);
      expect(blocks()[0]).toEqual({
        hosts: { a: `\${data.terraform_remote_state.${state}.outputs.${output}}` },
      });
    });

    test("rejects a Conn3x expression that is interpolated into a string of a CDK construct", () => {
      const { app, stack } = open();
      new TerraformOutput(stack, "o", { value: `at ${expr`path.root`}` });
      expect(() => app.synth()).toThrow("Wrap the expression in Token.asString(expression)");
    });
  },
);
