/** Tests importing existing objects into the state, with `import` blocks and with the import command. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { importInstance } from "../embedded/import-instance.ts";
import { readSavedPlan } from "../saved/saved-plan.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";
import { fakeProvider } from "../testing/fake-provider.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
  engine.hosts.files.set("h1:/x", "as it was").set("h2:/x", "as it was");
});
afterEach(() => engine.remove());

const withConfiguration = (text: string, modules: Readonly<Record<string, string>> = {}) => ({
  configuration: parseTestConfiguration(text, modules),
});

const files = (content = "as it was") => `
resource "test_file" "web__x" {
  for_each = toset(["h1", "h2"])
  path     = "/x"
  content  = "${content}"
  ssh = {
    address = each.key
  }
}
`;
const block = (to: string, id: string, more = "") => `import {\n  to = ${to}\n  id = "${id}"\n  ${more}\n}\n`;
const importBothHosts = block(
  "test_file.web__x[each.value]",
  "${each.value}:/x",
  'for_each = toset(["h1", "h2"])',
);

describe("an import block", () => {
  test("adds a matching object to the state without changing it", async () => {
    const plan = await engine.plan("", withConfiguration(files() + importBothHosts));
    expect(plan.changes.map(({ decision, importing }) => [decision.action, importing])).toEqual([
      ["none", "h1:/x"],
      ["none", "h2:/x"],
    ]);
    expect(await engine.apply("", withConfiguration(files() + importBothHosts))).toMatchObject({
      imported: 2,
      created: 0,
      updated: 0,
    });
    expect(engine.hosts.log).toEqual([]);
    expect(
      engine.state().resources[0]?.instances.map(({ index_key, attributes }) => [index_key, attributes.id]),
    ).toEqual([
      ["h1", "/x"],
      ["h2", "/x"],
    ]);
    const again = await engine.plan("", withConfiguration(files() + importBothHosts));
    expect(again.changes.map(({ importing }) => importing)).toEqual([undefined, undefined]);
    expect(again.stateChanged).toBe(false);
  });

  test("updates an imported object that differs from the configuration", async () => {
    const text = files("new") + block('test_file.web__x["h1"]', "h1:/x");
    expect(summarizeActions(await engine.plan("", withConfiguration(text)))).toEqual({
      'test_file.web__x["h1"]': "update config",
      'test_file.web__x["h2"]': "create create",
    });
    expect(await engine.apply("", withConfiguration(text))).toMatchObject({
      imported: 1,
      updated: 1,
      created: 1,
    });
    expect(engine.hosts.files.get("h1:/x")).toBe("new");
  });

  test("imports an object into a module", async () => {
    const text = `module "m" {\n source = "./files"\n count = 1\n}\n${block('module.m[0].test_file.web__x["h2"]', "h2:/x")}`;
    await engine.apply("", { ...withConfiguration(text, { "./files": files() }), limit: ["h2"] });
    expect(engine.state().resources).toMatchObject([{ module: "module.m[0]", name: "web__x" }]);
  });

  test("is applied from a saved plan", async () => {
    const path = join(engine.statePath, "..", "plan");
    const run = await engine.start("", { ...withConfiguration(files() + importBothHosts), saves: true });
    expect(await run.save!(path)).toEqual([]);
    await run.close();
    const { plan: saved } = await readSavedPlan(path);
    expect(
      await engine.apply("", { ...withConfiguration(files() + importBothHosts), saved: saved! }),
    ).toMatchObject({
      imported: 2,
    });
  });

  test("is ignored by a destroy", async () => {
    const options = { ...withConfiguration(files() + importBothHosts), mode: "destroy" as const };
    expect((await engine.plan("", options)).changes).toEqual([]);
  });
});

describe("an invalid import block", () => {
  test.each([
    [
      "an object that does not exist",
      files() + block('test_file.web__x["h1"]', "h1:/y"),
      "Nothing to import: There is no h1:/y.",
    ],
    [
      "a resource that is not configured",
      block("test_file.gone", "h1:/x"),
      "Import target is not in the configuration: test_file.gone is not in the configuration. Add the resource or step before you import it, because its settings define the desired state of the imported object.",
    ],
    [
      "a key that is not configured",
      files() + block('test_file.web__x["h3"]', "h1:/x"),
      'Import target is not in the configuration: test_file.web__x["h3"] is not in the configuration. Add the resource or step before you import it, because its settings define the desired state of the imported object.',
    ],
    [
      "an unknown ID",
      `${files() + block('test_file.web__x["h1"]', '${test_file.web__x["h2"].revision}')}`,
      "Invalid import ID: The import ID depends on values that are known only after apply. Apply the resources that it depends on first.",
    ],
    [
      "two blocks for one instance",
      files() + block('test_file.web__x["h1"]', "h1:/x") + block('test_file.web__x["h1"]', "h2:/x"),
      'Duplicate import block: Another import block already targets test_file.web__x["h1"]. Remove one of the blocks.',
    ],
    [
      "a module address",
      files() + block("module.m", "h1:/x"),
      expect.stringMatching(/^Invalid resource address/),
    ],
  ])("is rejected for %s", async (_, text, problem) => {
    expect(await engine.problems("", withConfiguration(text))).toEqual([problem]);
  });

  test("is rejected in a child module", async () => {
    const inner = files() + block('test_file.web__x["h1"]', "h1:/x");
    expect(
      await engine.problems("", withConfiguration('module "m" {\n source = "./m"\n}', { "./m": inner })),
    ).toEqual([expect.stringMatching(/^Import block not allowed in a child module/)]);
  });
});

describe("the import command", () => {
  const importing = (text: string, address: string, id: string) =>
    importInstance({
      ...withConfiguration(text),
      provider: fakeProvider(engine.hosts),
      variables: [],
      statePath: engine.statePath,
      lockTimeout: 0,
      address,
      id,
      events: () => undefined,
    });

  test("stores the object as it is on the host, so that the next plan shows the differences", async () => {
    expect(await importing(files("new"), 'test_file.web__x["h1"]', "h1:/x")).toEqual([]);
    expect(engine.state().resources[0]?.instances).toMatchObject([
      { index_key: "h1", attributes: { content: "as it was" } },
    ]);
    expect(engine.hosts.log).toEqual([]);
    expect(summarizeActions(await engine.plan("", withConfiguration(files("new"))))).toEqual({
      'test_file.web__x["h1"]': "update config",
      'test_file.web__x["h2"]': "create create",
    });
  });

  test.each([
    ["an object that does not exist", 'test_file.web__x["h1"]', "h1:/y", "Nothing to import"],
    [
      "a resource that is not configured",
      "test_file.y",
      "h1:/x",
      "Import target is not in the configuration",
    ],
    [
      "a key that is not configured",
      'test_file.web__x["h3"]',
      "h1:/x",
      "Import target is not in the configuration",
    ],
    ["an invalid address", "test_file.web__x[h1]", "h1:/x", "Invalid resource address"],
  ])("rejects %s", async (_, address, id, summary) => {
    const problems = await importing(files(), address, id);
    expect(problems.map((problem) => problem.summary)).toEqual([summary]);
    expect(existsSync(engine.statePath)).toBe(false);
  });

  test("rejects an address that is already in the state", async () => {
    await importing(files(), 'test_file.web__x["h1"]', "h1:/x");
    const again = await importing(files(), 'test_file.web__x["h1"]', "h2:/x");
    expect(again.map(({ summary }) => summary)).toEqual(["Address already in use"]);
  });
});
