import { expect, test } from "vitest";
import type { PlanReview } from "../../../core/index.ts";
import { describeRetentions } from "./retained-object-warnings.ts";

const pair = (address: string, retainedBy: string) => ({ address, retainedBy });
function warningTexts(
  ...staying: readonly { address: string; retainedBy: string; keeps?: string; action?: string }[]
) {
  const verdicts = new Map(
    staying.map(({ address, action, retainedBy, keeps = "shared" }) => [
      { subject: { address }, decision: { action } },
      { retention: keeps, retainedBy },
    ]),
  );
  return describeRetentions({ verdicts } as unknown as PlanReview).map(
    ({ summary, detail, address }) => `${address}: ${summary}: ${detail}`,
  );
}

test("reports all objects of a renamed host in one warning that suggests a moved block", () => {
  const found = warningTexts(
    pair('conn3x_file.web__a["web1"]', 'conn3x_file.web__a["www1"]'),
    pair('conn3x_package.web__b["web1/x"]', 'conn3x_package.web__b["www1/x"]'),
    pair('module.m["k"].conn3x_file.web__a["web1"]', 'module.m["k"].conn3x_file.web__a["www1"]'),
  );
  expect(found).toHaveLength(2);
  expect(found[0]).toContain("In circuit web, 2 instances of host web1 are being removed");
  expect(found[0]).toContain("from = host.web1 and to = host.www1");
  expect(found[1]).toContain('module.m["k"].web / a on web1 is being removed');
});

test("says that a renamed step can still delete the objects", () => {
  const [found] = warningTexts(pair('conn3x_file.web__old["web1"]', 'conn3x_file.web__new["web1"]'));
  expect(found).toContain("step new takes the objects over, and removing it later can still delete");
});

test("uses bracket syntax for a name that is not an identifier", () => {
  const [found] = warningTexts(pair('conn3x_file.web__a["a.b"]', 'conn3x_file.web__a["c"]'));
  expect(found).toContain('from = host["a.b"] and to = host.c');
});

test.each([
  [
    "suggests a moved block for a renamed step",
    'conn3x_file.web__new["web1"]',
    " If you renamed step old to new,",
  ],
  ["does not suggest a moved block for a step in another circuit", 'conn3x_file.app__old["web1"]', undefined],
  ["does not suggest a moved block for a step of another kind", 'conn3x_line.web__new["web1"]', undefined],
  [
    "does not suggest a moved block for a different for_each key",
    'conn3x_file.web__old["web1/k"]',
    undefined,
  ],
  [
    "does not suggest a moved block for a step in another module",
    'module.m.conn3x_file.web__old["web1"]',
    undefined,
  ],
  ["does not suggest a moved block for a resource outside any circuit", "conn3x_file.plain", undefined],
])("%s", (_, retainedBy, advice) => {
  const [found] = warningTexts(pair('conn3x_file.web__old["web1"]', retainedBy));
  if (advice === undefined) expect(found).not.toContain("moved block");
  else expect(found).toContain(advice);
});

test.each([
  ["step", "web", "conn3x_file.web__NAME"],
  ["module", "web", 'module.web__NAME["k"].conn3x_file.role__a'],
  ["module", "module.web__outer.role", "module.web__outer.module.role__NAME.conn3x_file.inner__a"],
])("reports a renamed %s in circuit %s with one warning for all hosts", (noun, circuit, resource) => {
  const on = (host: string, name: string) => `${resource.replace("NAME", name)}["${host}"]`;
  const found = warningTexts(...["a", "b"].map((host) => pair(on(host, "old"), on(host, "new"))));
  expect(found).toEqual([
    expect.stringContaining(`In circuit ${circuit}, 2 instances of ${noun} old are being removed`),
  ]);
  expect(found[0]).toContain(`from = ${noun}.old and to = ${noun}.new`);
});
