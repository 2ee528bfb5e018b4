/**
 * Tests the law of content diffs: for each way of giving a file's content, and each change between two of them, the
 * printed diff turns the host's file into the result of the apply. `patch` applies the diffs.
 */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { renderDrift } from "../../src/cli/render/drift.ts";
import { renderPlan } from "../../src/cli/render/plan.ts";
import { plainStyle } from "../../src/cli/render/report.ts";
import type { Plan } from "../../src/engine/index.ts";
import { createLocalCircuit } from "../integration/plan/local-circuit.ts";
import { step } from "../integration/plan/step-text.ts";

const forms = ["content", "content_base64", "source", "template"] as const;
type Form = (typeof forms)[number] | "secret_content";
const pairs = forms.flatMap((from) => forms.map((to) => [from, to] as const));

/** The unchanged lines in the middle split a diff into two hunks. */
const toText = (first: string, last: string) => `head\n${first}${"same\n".repeat(9)}${last}tail\n`;
const original = toText("port 80\nport 443\n", "user old\n");
const edited = toText("port 443\n", "user new\n");
const byHand = toText("port 80\nport 443\nport 22\n", "");

const toBase64 = (text: string) => Buffer.from(text).toString("base64");
const render = (plan: Plan) => renderPlan(plan, { ...plainStyle, format: "circuits", expand: true });

function createFixture(mode = "0644") {
  const circuit = createLocalCircuit();
  return {
    ...circuit,
    read: () => readFileSync(circuit.path("f"), "utf8"),
    write: (text: string) => writeFileSync(circuit.path("f"), text, { mode: Number.parseInt(mode, 8) }),
    /** Returns a step that gives the text in one form. `wrap` is the name of a function to call on the value. */
    declare(form: Form, text: string, wrap = ""): string {
      writeFileSync(circuit.path(form), text);
      const isLocal = form === "source" || form === "template";
      const value = isLocal ? `ROOT/${form}` : form === "content_base64" ? toBase64(text) : text;
      return step("f", form === "template" ? form : "file", [
        'path = "ROOT/f"',
        `mode = "${mode}"`,
        `${isLocal ? "source" : form} = ${wrap && `${wrap}(`}${JSON.stringify(value)}${wrap && ")"}`,
      ]);
    },
    /** Applies the hunks in a plan or drift report to a text. */
    patch(text: string, output: string, ...options: string[]): string {
      const [, indent, hunks] = /^( +) {2}(@@ .*\n(?:\1[-+ ] .*\n)*)/m.exec(output) ?? [];
      if (hunks === undefined) {
        expect(output).not.toMatch(/^ {6,}[-+] /m);
        return text;
      }
      const diff = hunks.replace(new RegExp(`^${indent}(.) `, "gm"), "$1").replace(/^ @@/gm, "@@");
      writeFileSync(circuit.path("copy"), text);
      const input = `--- a\n+++ b\n${diff}`;
      execFileSync("patch", ["--force", "--fuzz=0", ...options, circuit.path("copy")], { input });
      return readFileSync(circuit.path("copy"), "utf8");
    },
  };
}

describe.each(pairs)("from %s to %s", (from, to) => {
  test.each([
    ["an edit", original, edited],
    ["the same content", original, original],
    ["an edit of a file that has drifted", byHand, edited],
  ])("the diff of %s gives the result", async (_, onHost, wanted) => {
    const { apply, plan, declare, read, write, patch } = createFixture();
    await apply(declare(from, original));
    write(onHost);
    const steps = declare(to, wanted);
    const output = render(await plan(steps));
    await apply(steps);
    expect(read()).toBe(wanted);
    expect(patch(onHost, output), output).toBe(wanted);
  });

  test("a private file's diff is printed only with -show-private", async () => {
    const { apply, plan, reveal, declare, write, patch } = createFixture("0600");
    await apply(declare(from, original));
    write(byHand);
    const steps = declare(to, edited);
    const hidden = await plan(steps);
    expect(render(hidden)).toContain("not world-readable");
    expect(render(hidden)).not.toContain("port 22");
    expect(patch(byHand, render(await reveal(steps, hidden)))).toBe(edited);
  });

  test.each(["old", "new"])("sensitive %s content is not printed", async (side) => {
    const { apply, shown, declare } = createFixture();
    await apply(declare(from, original, side === "old" ? "sensitive" : ""));
    const output = await shown(declare(to, edited, side === "new" ? "sensitive" : ""));
    expect(output).toContain("content (sensitive)");
    expect(output).not.toMatch(/port|user|aGVhZ/);
  });
});

describe.each(forms)("%s", (form) => {
  test("the diff of an adoption gives the result", async () => {
    const { plan, declare, write, patch } = createFixture();
    write(byHand);
    expect(patch(byHand, render(await plan(declare(form, original))))).toBe(original);
  });

  test.each(["0644", "0600"])("drift shows the reverse of the plan's diff with mode %s", async (mode) => {
    const { apply, drift, reveal, declare, write, patch } = createFixture(mode);
    const steps = declare(form, original);
    await apply(steps);
    write(byHand);
    const found = await drift(steps);
    expect(renderDrift(found, plainStyle).includes("port 22")).toBe(mode === "0644");
    const output = renderDrift(mode === "0644" ? found : await reveal(steps, found), plainStyle);
    expect(output).toContain("(- expected, + found)");
    expect(patch(byHand, output, "--reverse"), output).toBe(original);
  });

  test("drift does not print sensitive content", async () => {
    const { apply, drift, declare, write } = createFixture();
    const steps = declare(form, original, "sensitive");
    await apply(steps);
    write(byHand);
    const output = renderDrift(await drift(steps), plainStyle);
    expect(output).toContain("content (sensitive)");
    expect(output).not.toMatch(/port|user|aGVhZ/);
  });

  test("a change to and from secret_content neither prints the secret nor claims a diff", async () => {
    const { apply, shown, declare } = createFixture();
    await apply(declare(form, original));
    const secret = declare("secret_content", byHand);
    const toSecret = await shown(secret);
    expect(toSecret).toContain("secret_content (sensitive) changes");
    expect(toSecret).not.toMatch(/port|user|aGVhZ/);
    await apply(secret);
    const fromSecret = await shown(declare(form, edited));
    expect(fromSecret).toMatch(/secret_content \(sensitive\) changes/);
    if (form === "source") expect(fromSecret).not.toContain("head");
    else expect(fromSecret).toMatch(/- \(current content not shown\)\n +\+ head/);
    expect(fromSecret).not.toContain("port 22");
  });
});

test("drift does not report an edit of the source as a change on the host", async () => {
  const { apply, drift, declare, write } = createFixture();
  await apply(declare("source", original));
  write(byHand);
  const output = renderDrift(await drift(declare("source", edited)), plainStyle);
  expect(output).toContain("content differs from the last apply");
  expect(output).not.toContain("user new");
});
