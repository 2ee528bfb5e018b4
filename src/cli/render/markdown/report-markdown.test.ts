import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../../diagnostics/terminal-text.ts";
import type { Plan } from "../../../engine/plan.ts";
import { withMark } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { stringType } from "../../../values/type.ts";
import { stringValue, unknownValue } from "../../../values/value.ts";
import { planReport } from "../report.ts";
import { change, plan } from "../testing/plan-builders.ts";
import { escapeMarkdown, renderCodeBlock, reportMarkdown } from "./report-markdown.ts";

const planMarkdown = (planned: Plan, warnings: readonly Diagnostic[]) =>
  reportMarkdown(planReport(planned), warnings);

const unknown = unknownValue(stringType);
const create = { action: "create", reasons: [{ kind: "create" }] } as const;

/** Returns a change that creates a file on a host. */
const file = (host: string, path: string, content: string) =>
  change({ host, after: { id: path, path, content, revision: unknown }, decision: create });

describe("Markdown escaping", () => {
  test("escapes every special character outside code blocks", async () => {
    const unit = fc.constantFrom(..."a1 _*`[]()<>&#@|\\~!-+.:\n\té\u001b\u202e");
    await fc.assert(
      fc.property(fc.string({ unit }), (text) => {
        const written = escapeMarkdown(text);
        expect(written).toMatch(/^(?:[\p{L}\p{N} ,;'"%/=()]|&#\d+;)*$/u);
        const read = written.replace(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)));
        expect(read).toBe(sanitizeText(text).replace(/\s+/g, " "));
      }),
    );
  });

  test("chooses a code fence that the content cannot close", async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: fc.constantFrom("`", " ", "a", "\n") })), (lines) => {
        const [first, ...rest] = renderCodeBlock(lines, "diff").trimEnd().split("\n");
        const fence = /^`+/.exec(first!)![0];
        expect(rest.pop()).toBe(fence);
        expect(rest.filter((line) => line.trim().startsWith(fence))).toEqual([]);
      }),
    );
  });
});

test("includes a table for each circuit, the diffs, the warnings and the summary", () => {
  const text = planMarkdown(plan([file("web1", "/etc/a|b", "one\n<b>two</b>\n")]), [
    warningDiagnostic("test-problem", "Something <odd>", "Look at `it`."),
  ]);
  expect(text).toContain("| &#43; | config | file /etc/a&#124;b | web1 | will be created |\n");
  expect(text).toContain("**1 of 1 host will change&#46; 1 to create&#46;**\n");
  expect(text).toContain(
    "<details><summary>Warning&#58; Something &#60;odd&#62;</summary>\n\n```text\nLook at `it`.\n",
  );
  expect(text).toContain("```diff\n+ one\n+ <b>two</b>\n```\n");
});

test("stays within the size limit of a comment and names the omitted parts", () => {
  const steps = Array.from({ length: 400 }, (_, i) =>
    change({
      member: `step${i}`,
      after: { id: `/f${i}`, path: `/f${i}`, content: `${"x".repeat(300)}\n`.repeat(6), revision: unknown },
      decision: create,
    }),
  );
  const text = planMarkdown(plan(steps), []);
  expect(Buffer.byteLength(text)).toBeLessThan(60_000);
  expect(text).toMatch(/Omitted to fit the size limit of a comment: web \/ step\d+/);
  expect(text.match(/<details>/g)!.length).toBe(text.match(/<\/details>/g)!.length);
  const wide = planMarkdown(plan(Array.from({ length: 2000 }, (_, i) => file(`host${i}`, `/${i}`, "x"))), []);
  expect(Buffer.byteLength(wide)).toBeLessThan(60_000);
  expect(wide).toMatch(/and \d+ more rows/);
});

test("never shows sensitive values", () => {
  const secret = (text: string) => withMark(stringValue(text), "sensitive");
  const edited = change({
    before: { id: "/t", path: "/t", content: secret("HUSH1\n"), revision: "1" },
    after: { id: "/t", path: "/t", content: secret("HUSH2\n"), revision: unknown },
    decision: { action: "update", reasons: [{ kind: "config", paths: [at("content")] }] },
  });
  const text = planMarkdown(plan([edited]), []);
  expect(text).toContain("its content changed in the configuration");
  expect(text).not.toContain("HUSH");
});

test("reports that there are no changes", () => {
  const same = change({
    before: { id: "/a", revision: "1" },
    after: { id: "/a", revision: "1" },
    decision: { action: "none" },
  });
  expect(planMarkdown(plan([same]), [])).toContain("No changes&#46; The hosts match the configuration&#46;");
});

test("stays within the size limit of a comment with hundreds of circuits", () => {
  const changes = Array.from({ length: 900 }, (_, i) => ({
    ...file("web1", "/a", "x"),
    circuit: `site${i}`,
  }));
  const text = planMarkdown(plan(changes), []);
  expect(Buffer.byteLength(text)).toBeLessThan(60_000);
  expect(text).toMatch(/Omitted to fit .*circuit site\d+ and \d+ more/);
});

test("does not render YAML list items as removed lines (runatlantis/atlantis#1899)", () => {
  const edited = change({
    before: { path: "/a", content: "- a\n- b\n" },
    after: { path: "/a", content: "- a\n- c\n" },
    decision: { action: "update", reasons: [{ kind: "config", paths: [at("content")] }] },
  });
  expect(planMarkdown(plan([edited]), [])).toContain("```diff\n  - a\n- - b\n+ - c\n```");
});

test("names the hosts of each diff if a step has several rows", () => {
  const edited = (host: string, name: string) =>
    change({
      host,
      before: { path: "/a", [name]: "old" },
      after: { path: "/a", [name]: "new" },
      decision: { action: "update", reasons: [{ kind: "config", paths: [at(name)] }] },
    });
  const text = planMarkdown(plan([edited("web1", "owner"), edited("web2", "group")]), []);
  expect(text).toMatch(/on web1<.summary>\s+```diff\n! owner.*on web2<.summary>\s+```diff\n! group/s);
});
