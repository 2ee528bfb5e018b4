/** Checks for every kind that no output for circuits names an internal attribute (rule D8). */
import { describe, expect, test } from "vitest";
import { compileText } from "../../analyzers/testing/lint-text.ts";
import { documentedKinds, kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { nullValue, unknownValue } from "../../values/value.ts";
import { listMembers } from "../lsp/completion/entry.ts";
import { listKinds } from "../lsp/completion/kinds.ts";
import { referencePages } from "../reference/pages.ts";
import { formatKind } from "../reference/resource-type-help.ts";
import {
  getHandlerBlockName,
  getKindPagePath,
  isFacts,
  isMaintenanceRecord,
} from "../reference/resource-type-page.ts";
import { reportHtml } from "./html/report-html.ts";
import { reportMarkdown } from "./markdown/report-markdown.ts";
import { renderPlan } from "./plan.ts";
import { plainStyle, planReport } from "./report.ts";
import { change, plan } from "./testing/plan-builders.ts";

const listInternalNames = ({ attributes }: BlockSchema) =>
  Object.keys(attributes).filter((name) => attributes[name]!.internal);

/** Returns the internal names that occur in a text between two patterns. */
const findNames = (schema: BlockSchema, text: string, before = "\\b", after = "\\b") =>
  listInternalNames(schema).filter((name) => new RegExp(before + name + after, "m").test(text));

test.each([...kinds])("no plan or drift report of %s names an internal attribute", (type, { schema }) => {
  const fill = (isChanged: boolean) =>
    Object.fromEntries(
      Object.entries(schema.attributes).map(([name, { type, internal, required }]) => [
        name,
        (required && type.kind === "string") || (internal && isChanged)
          ? unknownValue(type)
          : nullValue(type),
      ]),
    );
  const [kind, before, after] = [type.replace("conn3x_", ""), fill(false), fill(true)];
  const edits = listInternalNames(schema).map((name) => ({
    path: at(name),
    before: before[name],
    after: after[name],
  }));
  const reasons = (kind: "config" | "drift" | "cannot_update") => [
    { kind, paths: edits.map(({ path }) => path) },
  ];
  const changes = [
    change({ kind, after, decision: { action: "create" } }),
    change({ kind, before, after, decision: { action: "update", edits, reasons: reasons("config") } }),
    change({
      kind,
      before,
      after,
      decision: { action: "replace", edits, reasons: reasons("cannot_update") },
    }),
    change({ kind, before: after, decision: { action: "delete" } }),
  ];
  const drifted = change({
    kind,
    before,
    after,
    decision: { action: "none", drift: edits, reasons: reasons("drift") },
  });
  const plans = [
    ...changes.map((one) => plan([one])),
    plan([drifted], { mode: "refresh-only", stateChanged: true }),
  ];
  const texts = plans.flatMap((one) => [
    renderPlan(one, { ...plainStyle, format: "circuits", expand: true }),
    renderPlan(one, { ...plainStyle, format: "resources" }),
    reportMarkdown(planReport(one), []).replaceAll("&#95;", "_"),
    reportHtml(planReport(one), [], new Date()).replace(/<(style|script)>.*?<\/\1>/gs, ""),
  ]);
  // These two names are also ordinary words of a plan, so only their use as the label of a value counts.
  const text = texts.join("\n").replace(/(?:adopted|maintenance)(?! +(?:=|none|\(known))/g, "");
  expect(findNames(schema, text)).toEqual([]);
});

const pages = referencePages();

describe.each(documentedKinds().filter((kind) => !isFacts(kind) && !isMaintenanceRecord(kind)))(
  "$type",
  (kind) => {
    const { schema, role, name } = kind;

    test("has no internal attribute in its help, its reference or its completions", () => {
      expect(findNames(schema, formatKind(kind, 100), "^  ", " \\(")).toEqual([]);
      expect(findNames(schema, pages.get(getKindPagePath(kind))!, "(?:^\\| |\\[)`", "`")).toEqual([]);
      expect(findNames(schema, pages.get("settings.md")!, "^### `", "`")).toEqual([]);
      const completions = listMembers(listKinds(role).find((entry) => entry.name === name));
      expect(findNames(schema, completions.map((entry) => entry.name).join(" "))).toEqual([]);
    });

    test("suggests no internal attribute", () => {
      const misspelled = [
        "no_setting_is_close_to_this",
        ...listInternalNames(schema).map((one) => `${one}x`),
      ];
      const block = role === "step" ? name : getHandlerBlockName(name);
      const member = `${role === "step" ? "step" : "handler"} "a" {\n${block} {\n${misspelled.map((one) => `${one} = 1\n`).join("")}}\n}`;
      const { diagnostics } = compileText(`circuit "c" {\nhosts = { a = "a" }\n${member}\n}\n`);
      const advice = diagnostics
        .filter(({ code }) => code === "unsupported-argument")
        .map(({ detail }) => detail);
      expect(advice).toHaveLength(misspelled.length);
      expect(findNames(schema, advice.join("\n"))).toEqual([]);
    });
  },
);
