import fc from "fast-check";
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
