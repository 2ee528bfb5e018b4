/** Tests that output from a host is shown with its secrets masked. */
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
    "did not pass validation",
  ],
  [
    "a failed validation command that contains a secret",
    step('file {\n path = "FILE"\n content = "x"\n validate = "echo ${var.pw} %s >&2; false"\n}'),
    "did not pass validation",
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

const validated = (setting: string) =>
  step(
    `file {\n path = "FILE"\n mode = "0600"\n ${setting}\n validate = "echo bad words: $(cut -d' ' -f1 %s), $(cut -d' ' -f2 %s) >&2; false"\n}`,
  );

const custom = (settings: string) => step(`custom {\n name = "one"\n update = "true"\n ${settings}\n}`);

test.each([
  [
    "a misspelled name in a template",
    validated('content = "proxy_passs ${var.pw}"'),
    "bad words: proxy_passs, (sensitive value)",
  ],
  ["a hash of a secret", validated('content = "key ${sha1(var.pw)}"'), "bad words: key, (sensitive value)"],
  [
    "a literal password in write-only content",
    validated('secret_content = "swordfish ${var.pw}"'),
    "bad words: (sensitive value), (sensitive value)",
  ],
  [
    "a literal password in a text that is marked as a whole",
    validated('content = sensitive("swordfish ${var.pw}")'),
    "bad words: (sensitive value), (sensitive value)",
  ],
  [
    "a part of a secret",
    step('command { run = "echo rejected $(echo ${var.pw} | cut -c2-); exit 3" }'),
    "rejected (sensitive value)",
  ],
  [
    "a short secret in a template",
    step('command { run = "echo pin ${sensitive("731")}; echo rejected; : ${var.pw}; exit 3" }'),
    "(hidden, because the output may contain a secret)\n  rejected\n",
  ],
  [
    "a short secret in the environment",
    step(
      'command {\n run = "echo pin $PIN; echo rejected; exit 3"\n secret_environment = { PIN = "731" }\n}',
    ),
    "(hidden, because the output may contain a secret)\n  rejected\n",
  ],
  [
    "a secret in the result of a read script",
    custom('read = "echo slow $PW"\n want = "fast"\n secret_environment = { PW = var.pw }'),
    "It printed:\n  slow (sensitive value)\n",
  ],
  [
    "an unknown password in a URL or a variable",
    step('command { run = "echo pg://shop:$(echo old)-password@db API_TOKEN=$(echo old)-token; exit 3" }'),
    "pg://shop:(sensitive value)@db API_TOKEN=(sensitive value)\n",
  ],
  [
    "a token from the write-only content of another step",
    `${step('file {\n path = "FILE"\n secret_content = "STRIPE=sk_9fA3kLm0PzQ7\\n"\n}')}
    step "two" {\ncommand { run = "echo rejected sk_$(echo 9fA3k)Lm0PzQ7; exit 3" }\n}`,
    "rejected (sensitive value)\n",
  ],
])("gives the reason for a failure that quotes %s", async (_, circuit, expected) => {
  await embedded.apply(circuit.replace("FILE", `${embedded.host.root}/file`), { before });
  expect(formatDiagnosticEvents(embedded.events)).toContain(expected);
  expect(formatDiagnosticEvents(embedded.events)).toContain("use -show-sensitive");
});

test.each([
  ["a sensitive query", step('query {\n run = "echo $(echo sword)fish >&2; exit 3"\n sensitive = true\n}')],
  ["a secret that still differs", custom('read = "echo $(echo sword)fish"\n secret_want = var.pw')],
  ["a sensitive setting that still differs", custom('read = "echo $(echo sword)fish"\n want = var.pw')],
])("hides the output of %s, and names the option", async (_, circuit) => {
  const outcome = await embedded.apply(circuit, { before });
  expect(formatDiagnosticEvents(embedded.events)).toMatch(/\(hidden, because.*use -show-sensitive/s);
  expect(JSON.stringify(outcome.diagnostics)).not.toContain("swordfish");
  expect(formatDiagnosticEvents(embedded.events)).not.toContain("swordfish");
});

test.each([
  ['want = "x"\n secret_environment = { PW = var.pw }', "refused (sensitive value)"],
  ["secret_want = var.pw", "(hidden, because the output may contain a secret)"],
])("masks the errors of a read script with %j", async (settings, expected) => {
  const plan = embedded.plan(custom(`read = "echo refused $PW >&2; exit 3"\n ${settings}`), { before });
  await expect(plan).rejects.toThrow(
    `The output was:\n  ${expected}\nFix the cause of this failure.\nTo see the masked output, use -show-sensitive.`,
  );
});

test("masks a rotated token in the failure that causes a restore", async () => {
  const { root } = embedded.host;
  const circuit = (token: string) => `step "one" {
    file {
      path           = "${root}/file"
      secret_content = "STRIPE=${token}"
    }
    notify = [handler.load]
  }
  handler "load" {
    command { run = "cd ${root}; echo closing $(cat loaded); cut -d= -f2 file >loaded; grep -q old loaded" }
    restore_on_failure = true
  }`;
  await embedded.apply(circuit("old4Kq7Zm2Xw9"));
  await embedded.apply(circuit("new8Tb3Yn5Vc1"));
  const reported = formatDiagnosticEvents(embedded.events);
  expect(reported).toMatch(/closing \(sensitive value\).*restored these files/s);
  expect(reported).not.toContain("4Kq7");
});

test("masks a rotated secret in the output of a check of the restored files", async () => {
  const path = `${embedded.host.root}/file`;
  const circuit = (word: string, status: number) => `step "one" {
    file {
      path           = "${path}"
      secret_content = "password=${word}"
    }
    notify = [handler.load]
  }
  handler "load" {
    command { run = "echo cannot use $(cut -d= -f2 ${path}); exit ${status}" }
    restore_on_failure = true
  }`;
  await embedded.apply(circuit("swordfish", 0));
  await embedded.apply(circuit("lanternfish", 1));
  const reported = formatDiagnosticEvents(embedded.events);
  expect(reported).toMatch(/The old files failed too.*cannot use \(sensitive value\)/s);
  expect(reported).not.toContain("fish");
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
