/** Tests that output from a host is hidden if the step has a sensitive setting. */
import { readFileSync, symlinkSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readState } from "../../src/engine/state/read-state.ts";
import { selectInstances } from "../../src/engine/state/select-instances.ts";
import { decodeStoredInstance, listStoredInstances } from "../../src/engine/state/stored-instances.ts";
import { getPath } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isMarked, type Value } from "../../src/values/value.ts";
import { createEmbeddedFixture, type EmbeddedFixture, formatDiagnosticEvents } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const before = `variable "pw" {
  default   = "t0ps3cret"
  sensitive = true
}
`;
const step = (body: string) => `step "one" {\n${body}\n}`;

test.each([
  [
    "a failed command",
    step('command { run = "echo ${var.pw} >&2; exit 3" }'),
    "the command failed with exit status 3",
  ],
  [
    "a failed script",
    step('command { script = "echo ${var.pw}; exit 3" }'),
    "the command failed with exit status 3",
  ],
  [
    "a failed validation of sensitive content",
    step('file {\n path = "FILE"\n content = var.pw\n validate = "cat %s >&2; false"\n}'),
    "failed validation",
  ],
  [
    "a failed validation command that contains a secret",
    step('file {\n path = "FILE"\n content = "x"\n validate = "echo ${var.pw} %s >&2; false"\n}'),
    "failed validation",
  ],
  [
    "a wait_for command that times out",
    step('wait_for {\n command = "echo ${var.pw} >&2; false"\n timeout = 1\n interval = 1\n}'),
    "timed out after 1 s",
  ],
])("does not reveal the secret in %s", async (_, circuit, said) => {
  const outcome = await embedded.apply(circuit.replace("FILE", `${embedded.host.root}/file`), { before });
  expect(outcome.failed).toHaveLength(1);
  expect(formatDiagnosticEvents(embedded.events)).toContain(said);
  // The `file` fields hold the configuration source, which contains the secret as a default value.
  const reported = JSON.stringify([embedded.events, outcome.diagnostics], (key, value) =>
    key === "file" ? undefined : value,
  );
  expect(reported).not.toContain("t0ps3cret");
});

test("X11: hides the output of a handler command that contains a secret", async () => {
  const circuit = `step "one" {
    file {
      path    = "${embedded.host.root}/file"
      content = "x"
    }
    notify = [handler.tell]
  }
  handler "tell" {
    command { run = "echo \${var.pw} >&2; exit 3" }
  }`;
  const outcome = await embedded.apply(circuit, { before });
  expect(outcome.failed).toHaveLength(1);
  expect(formatDiagnosticEvents(embedded.events)).toContain("status 3");
  expect(formatDiagnosticEvents(embedded.events)).not.toContain("t0ps3cret");
});

test("X11: marks the output of a command that contains a secret as sensitive", async () => {
  const circuit = step('command { run = "printf ${var.pw} | wc -c" }');
  const outputs = `output "shown" {
    value     = conn3x_command.web__one["h1"].stdout
    sensitive = true
  }`;
  const { failed, outputs: stored } = await embedded.apply(circuit, { before: before + outputs });
  expect(failed).toEqual([]);
  expect(stored.get("shown")?.data).toBe("9\n");
  const refused = embedded.apply(circuit, { before: before + outputs.replace("sensitive = true", "") });
  await expect(refused).rejects.toThrow("refers to sensitive values");

  const { state } = readState(readFileSync(embedded.statePath, "utf8"), embedded.statePath);
  const [instance] = selectInstances(listStoredInstances(state!), ["conn3x_command.web__one"]).selected;
  const object = decodeStoredInstance(instance!) as Value;
  for (const name of ["stdout", "stderr"])
    expect(isMarked(getPath(object, at(name))!, "sensitive")).toBe(true);
  expect(isMarked(getPath(object, at("exit_code"))!, "sensitive")).toBe(false);
});

test("shows the output of a command that has no sensitive settings", async () => {
  await embedded.apply(step('command { run = "echo in the open >&2; exit 3" }'), { before });
  expect(formatDiagnosticEvents(embedded.events)).toContain("in the open");
});

test("masks a sensitive value in the side effects of a plan", async () => {
  const { root } = embedded.host;
  symlinkSync("t0ps3cret/old", `${root}/t0ps3cret`);
  const link = `link {\n path = "${root}/\${var.pw}"\n target = "new"\n}`;
  const { changes } = await embedded.plan(step(link), { before });
  expect(changes[0]!.decision.besides).toEqual([expect.stringContaining("(sensitive value)/old")]);
});
