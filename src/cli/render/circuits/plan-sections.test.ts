import { expect, test } from "vitest";
import type { PlannedChange } from "../../../engine/index.ts";
import { buildPageData } from "../html/page-data.ts";
import { reportMarkdown } from "../markdown/report-markdown.ts";
import { plainStyle, planReport } from "../report.ts";
import { change, plan } from "../testing/plan-builders.ts";
import { renderSections } from "./plan-sections.ts";
import { createPlanListing } from "./row-grouping.ts";

const render = (changes: readonly PlannedChange[], width: number): string =>
  renderSections(createPlanListing(changes), { ...plainStyle, width });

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
