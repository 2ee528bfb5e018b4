import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { renderSections } from "../../../src/cli/render/circuits/plan-sections.ts";
import { createPlanListing } from "../../../src/cli/render/circuits/row-grouping.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { change } from "../../../src/cli/render/testing/plan-builders.ts";
import { displayWidth } from "../../../src/diagnostics/terminal-text.ts";
import type { PlannedChange } from "../../../src/engine/index.ts";
import { at } from "../../../src/values/path.ts";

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
  test("never exceeds the width", async () => {
    await fc.assert(
      fc.property(plans, (changes) => {
        const lines = render(changes, width).split("\n");
        expect(lines.filter((line) => displayWidth(line) > width)).toEqual([]);
        expect(lines.filter((line) => line.endsWith(" "))).toEqual([]);
      }),
    );
  });

  test("keeps the text in order, and splits only a word that is longer than a line", async () => {
    const words = (text: string) => text.split(/:?\s+/).filter((each) => each !== "on");
    await fc.assert(
      fc.property(plans, (changes) => {
        const wrapped = words(render(changes, width));
        const whole = words(render(changes, Number.POSITIVE_INFINITY));
        expect(wrapped.join("")).toBe(whole.join(""));
        expect(wrapped).toEqual(expect.arrayContaining(whole.filter((each) => each.length <= width - 6)));
      }),
    );
  });

  test("uses the table layout for every row or for none", async () => {
    await fc.assert(
      fc.property(plans, (changes) => {
        const rows = render(changes, width).split("\n  + ").slice(1);
        const layouts = rows.map((row) => {
          if (/^.* {2}will be created/.test(row)) return "table";
          return / {2}on .*: will be created/.test(row) ? "stacked" : row;
        });
        expect([...new Set(layouts)]).toEqual([expect.stringMatching(/^(?:table|stacked)$/)]);
      }),
    );
  });
});
