import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { displayWidth } from "../../../diagnostics/terminal-text.ts";
import type { PlannedChange } from "../../../engine/index.ts";
import { at } from "../../../values/path.ts";
import { buildPageData } from "../html/page-data.ts";
import { reportMarkdown } from "../markdown/report-markdown.ts";
import { plainStyle, planReport } from "../report.ts";
import { change, plan } from "../testing/plan-builders.ts";
import { renderSections } from "./plan-sections.ts";
import { createPlanListing } from "./row-grouping.ts";

const render = (changes: readonly PlannedChange[], width: number): string =>
  renderSections(createPlanListing(changes), { ...plainStyle, width });

const word = (maxLength: number) =>
  fc.string({ unit: fc.constantFrom(..."xyz_"), minLength: 1, maxLength, size: "max" });

const steps = fc.array(
  fc.record({
    name: word(50),
    path: fc.array(word(25), { minLength: 1, maxLength: 6 }).map((parts) => `/${parts.join("/")}`),
    hosts: fc.constantFrom(1, 3, 12, 30),
    settings: fc.uniqueArray(fc.constantFrom("mode", "owner", "group", "content"), { maxLength: 4 }),
  }),
  { minLength: 1, maxLength: 5 },
);

const plans = steps.map((all) =>
  all.flatMap(({ name, path, hosts, settings }, index) =>
    Array.from({ length: hosts }, (_, host) =>
      change({
        host: `web${host}`,
        member: `${name}${index}`,
        after: { path },
        decision: {
          action: "create",
          reasons: settings.map((setting) => ({ kind: "config", paths: [at(setting)] })),
        },
      }),
    ),
  ),
);

describe.each([80, 100, 120])("at %i columns", (width) => {
  test("exceeds the width only for a line that consists of a single long word", () => {
    fc.assert(
      fc.property(plans, (changes) => {
        const lines = render(changes, width).split("\n");
        expect(lines.filter((line) => displayWidth(line) > width && line.trim().includes(" "))).toEqual([]);
        expect(lines.filter((line) => line.endsWith(" "))).toEqual([]);
      }),
    );
  });

  test("keeps every word intact and in order when wrapping", () => {
    const words = (text: string) => text.split(/:?\s+/).filter((each) => each !== "on");
    fc.assert(
      fc.property(plans, (changes) => {
        expect(words(render(changes, width))).toEqual(words(render(changes, Number.POSITIVE_INFINITY)));
      }),
    );
  });

  test("uses the same layout, table or stacked, for every row", () => {
    fc.assert(
      fc.property(plans, (changes) => {
        const rows = render(changes, width).split("\n  + ").slice(1);
        const layouts = rows.map((row) => {
          if (/^.* {2}will be created/.test(row)) return "table";
          return /\n {6}on .*: will be created/.test(row) ? "stacked" : row;
        });
        expect([...new Set(layouts)]).toEqual([expect.stringMatching(/^(?:table|stacked)$/)]);
      }),
    );
  });
});

test("labels a handler that has the same name as a step in every format", () => {
  const changes = ["command", "command_action"].map((kind) =>
    change({ kind, member: "reload", after: { run: "true" }, decision: { action: "create" } }),
  );
  expect(render(changes, 120)).toMatch(/! reload +command true .*\n.*! reload \(handler\) +command true/);
  expect(reportMarkdown(planReport(plan(changes)), [])).toMatch(/\| reload \|.*\n.*\| reload \(handler\) \|/);
  const { circuits, texts } = buildPageData(createPlanListing(changes));
  expect(circuits[0]!.cells.map(([, step]) => texts[step])).toEqual(["reload", "reload (handler)"]);
});

test("rows use the past tense after an apply", () => {
  const created = change({ after: { path: "/a" }, decision: { action: "create" } });
  expect(createPlanListing([created], "past").describe(created, false).why).toBe("was created");
});
