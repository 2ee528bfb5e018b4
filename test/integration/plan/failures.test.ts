/** Tests how failures, and results that differ from the plan, are reported. */
import { describe, expect, test } from "vitest";
import { reportMarkdown } from "../../../src/cli/render/markdown/report-markdown.ts";
import { createLocalCircuit } from "./local-circuit.ts";
import { step } from "./step-text.ts";

describe("an error in an expression", () => {
  const file = (content: string, more = "") =>
    step("f", "file", ['path = "ROOT/${host.name}"', `content = ${content}`], more);
  const endings = async (hosts: readonly string[], steps: string) =>
    (await createLocalCircuit(hosts).diagnostics(steps)).map(
      ({ detail }) => /This error occurs on (.*)\.$/.exec(detail)?.[1],
    );

  test.each([
    ["in a setting", file('{ h1 = "a" }[host.name]'), "h2 and h3"],
    ["in when", file('"a"', "when = { h1 = true, h3 = true }[host.name]"), "h2"],
    ["in for_each", file('"a"', "for_each = { h1 = { a = 1 } }[host.name]"), "h2 and h3"],
    ["with a different message on each host", file("tonumber(host.name)"), "h1, h2 and h3"],
    ["that is identical on all hosts", file('tonumber("x")'), undefined],
  ])("%s is reported once", async (_, steps, hosts) => {
    expect(await endings(["h1", "h2", "h3"], steps)).toEqual([hosts]);
  });

  test("names affected hosts beyond the initially validated ones", async () => {
    const hosts = Array.from({ length: 120 }, (_, i) => `h${100 + i}`);
    expect(await endings(hosts, file('["a"][contains(["h101", "h219"], host.name) ? 1 : 0]'))).toEqual([
      "h101 and h219",
    ]);
  });
});

test("counts ignored failures (ansible/ansible#27160), and does not count a command skipped by its guard as run", async () => {
  const steps =
    step("warm", "command", ['run = "test ${host.name} = h1"'], "ignore_errors = true") +
    step("once", "command", ['run = "true"', 'unless = "true"']);
  const { text, report } = await createLocalCircuit(["h1", "h2", "h3"]).apply(steps);
  expect(text).toContain(
    "Apply complete! 1 of 3 hosts changed. 1 command ran; 3 not needed. 2 failures were ignored: warm on h2 and h3.",
  );
  const comment = reportMarkdown(report, []);
  expect(comment).toContain("| warm | command test h2 = h1 | h2 | failure ignored |");
  expect(comment).toContain("| once | command true | h1 h2 h3 | not needed |");
});

test("a handler that turns out not to be needed is not counted as run", async () => {
  const steps = (word: string) =>
    `${step("s", "command", [`run = "echo ${word}"`, 'changed_when = "yes"'], "notify = [handler.h]")}handler "h" {\ncommand {\nrun = "true"\n}\n}\n`;
  const circuit = createLocalCircuit();
  expect((await circuit.apply(steps("yes"))).text).toContain("1 command and 1 handler ran.");
  expect((await circuit.apply(steps("no"))).text).toContain("1 command ran; 1 not needed.");
});
