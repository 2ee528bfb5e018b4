/** Tests runs in which the provider block completes the route to a host, so that it differs from the `ssh` block. */
import { existsSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

const withProviderPort = (members: string): string => `circuit "c" {
hosts = { h1 = "h1" }
ssh {
transport = "local"
}
${members}}
provider "conn3x" {
ssh {
port = 2222
}
}
`;

test("a step finds the file of an earlier step whose source is still being hashed", async () => {
  const circuit = createLocalCircuit();
  // The file is sparse, and hashing it outlasts the read of the second step.
  writeFileSync(circuit.path("source"), "");
  truncateSync(circuit.path("source"), 100_000_000);
  const steps =
    step("data", "file", ['path = "ROOT/data"', 'source = "ROOT/source"']) +
    step("mode", "permissions", ['path = "ROOT/data"', 'mode = "0600"']);
  const diagnostics = await circuit.diagnostics(withProviderPort(steps));
  expect(diagnostics.map(({ summary }) => summary)).toEqual([]);
});

test("a handler runs again after a removal that create_before_destroy postpones", async () => {
  const circuit = createLocalCircuit();
  const more = "notify = [handler.load]\nlifecycle {\ncreate_before_destroy = true\n}";
  const render = (name: string) =>
    withProviderPort(
      `${step("site", "file", [`path = "ROOT/${name}.conf"`, 'content = "x"'], more)}handler "load" {\ncommand {\nrun = "cd ROOT && echo *.conf >loaded"\n}\n}\n`,
    );
  await circuit.apply(render("a"));
  await circuit.apply(render("b"));
  expect(existsSync(circuit.path("a.conf"))).toBe(false);
  expect(readFileSync(circuit.path("loaded"), "utf8")).toBe("b.conf\n");
});
