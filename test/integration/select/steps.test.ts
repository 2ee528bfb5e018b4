/** Tests selection by step, tag and group, from the circuit source to the reads and changes on in-memory hosts. */
import { describe, expect, test } from "vitest";
import type { RunFilterOptions } from "../../../src/engine/select/selection-options.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";

const notify = "notify = [handler.reload]";
const hosts = `hosts = {
  h1 = { address = "h1", groups = ["front", "canary"] }
  h2 = { address = "h2", groups = ["front"] }
  h3 = "h3"
}`;
const sites = (keys = '"blog", "a/b"'): string => `step "site" {
  for_each = toset([${keys}])
  ${notify}
  thing {
    name    = each.key
    content = var.v
  }
}
`;
const web = (...members: string[]): string =>
  `circuit "web" {\n${hosts}\n${members.join("")}${unitHandler("reload", 0)}}\n`;
const defaultCircuit = web(
  thingStep("base", 'tags = ["os"]'),
  thingStep("key", 'tags = ["secret"]'),
  thingStep("config", `tags = ["app"]\n${notify}`, '"${var.v}${step.key.content}"'),
  sites(),
  thingStep("motd", 'tags = ["os", "text"]'),
);

function createProject(text = defaultCircuit) {
  const project = memoryProject(["h1", "h2", "h3"]);
  project.write(text);
  return project;
}
async function createAppliedProject(text = defaultCircuit) {
  const project = createProject(text);
  expect((await project.apply("one")).problems).toEqual([]);
  return project;
}

test.each<[RunFilterOptions, string]>([
  [{ step: ["motd"] }, "motd"],
  [{ step: ["config"] }, "key config unit0"],
  [{ step: ["web / m*", "base"] }, "base motd"],
  [{ step: ['site["a/b"]'] }, "a/b unit0"],
  [{ step: ["reload"] }, ""],
  [{ step: ["key"], withEarlier: true }, "base key"],
  [{ tags: ["os"] }, "base motd"],
  [{ tags: ["os"], skipTags: ["text"] }, "base"],
  [{ tags: ["os"], step: ["motd", "key"] }, "motd"],
  [{ tags: ["app"], skipTags: ["secret"] }, "config unit0"],
  [{ skipTags: ["os", "app"] }, "key a/b blog unit0"],
  [{ exclude: ["key", "site"] }, "base motd"],
  [{ exclude: ["reload", 'site["blog"]'] }, "base key config a/b motd"],
  [{ exclude: ["conn3x_thing.web__key"] }, "base a/b blog motd unit0"],
])("with %j, reads and applies only: %s", async (names, expected) => {
  const { problems, on, read } = await (await createAppliedProject()).apply("two", names);
  expect([problems, on("h1")]).toEqual([[], expected]);
  expect(read).toEqual(new Set(expected.split(" ").filter((name) => name !== "" && name !== "unit0")));
});

test.each<[RunFilterOptions, string]>([
  [{ limit: ["front"] }, "h1 h2"],
  [{ limit: ["!canary", "fr*"] }, "h2"],
  [{ limit: ["all", "!front"] }, "h3"],
  [{ limit: ["h[2-3]", "&front"] }, "h2"],
  [{ exclude: ["canary"] }, "h2 h3"],
  [{ step: ["config"], exclude: ['conn3x_thing.web__key["h2"]'] }, "h1 h3"],
])("with %j, selects the hosts %s", async (names, expected) => {
  const { problems, hosts } = await createProject().apply("one", names);
  expect([problems, [...new Set(hosts)].sort().join(" ")]).toEqual([[], expected]);
});

test.each<[RunFilterOptions, string]>([
  [{ tags: ["ap"] }, "Unknown tag ap: Did you mean app?"],
  [{ skipTags: ["secrets"] }, "Unknown tag secrets: Did you mean secret?"],
  [{ step: ["web/confg"] }, "Did you mean web/config?"],
  [{ step: ["web"] }, "Unknown step or handler web"],
  [{ step: ['site["shop"]'] }, 'Unknown step or handler site["shop"]'],
  [{ limit: ["!canry"] }, "Unknown host or group canry: Did you mean canary?"],
  [{ limit: ["h3", "&front"] }, "No hosts match -limit h3,&front"],
  [{ limit: ["h[1:3]"] }, "not a range of numbers"],
  [{ limit: ["!h[1:2]"] }, "not a range of numbers"],
  [{ limit: ["h[10-12]"] }, "not a range of numbers"],
  [{ exclude: ["h[1:2]"] }, "not a range of numbers"],
  [{ step: ["confi[a:g]"] }, "not a range of numbers"],
  [{ exclude: ["modt"] }, "Unknown address, step or host modt: Did you mean motd?"],
  [{ skipTags: ["secret"] }, '"config" depends on "key", which is not selected'],
])("rejects %j", async (names, expected) => {
  const { problems, hosts } = await createProject().apply("one", names);
  expect([problems, hosts]).toEqual([[expect.stringContaining(expected)], []]);
});

test.each(["normal", "refresh-only", "destroy"] as const)(
  "reports the selected steps and hosts of a %s plan",
  async (mode) => {
    const { plan } = await (await createAppliedProject()).apply("two", {
      mode,
      tags: ["os"],
      limit: ["canary"],
    });
    expect(plan?.coverage).toEqual({ steps: { chosen: 2, all: 5 }, hosts: { chosen: 1, all: 3 } });
    expect(plan?.changes.map(({ unread }) => unread)).toEqual([undefined, undefined]);
  },
);

test("selects steps tagged always with any tag, unless that tag is skipped or the run is a destroy", async () => {
  const project = createProject(
    web(thingStep("a", 'tags = ["always"]'), thingStep("b", 'tags = ["x"]'), sites()),
  );
  expect((await project.apply("one", { tags: ["x"] })).on("h1")).toBe("a b");
  expect((await project.apply("two", { tags: ["x"], skipTags: ["always"] })).on("h1")).toBe("b");
  expect((await project.apply("two", { tags: ["x"], mode: "destroy" })).on("h1")).toBe("b");
});

test("destroys the dependents of a selected step, and keeps the dependencies of an excluded step", async () => {
  const destroyed = async (names: RunFilterOptions) =>
    (await (await createAppliedProject()).apply("one", { ...names, mode: "destroy" })).on("h1");
  expect(await destroyed({ step: ["key"] })).toBe("config key");
  expect(await destroyed({ exclude: ["config", "site"] })).toBe("motd base");
});

test("excludes steps in other circuits that refer to an excluded host", async () => {
  const steps = thingStep("pool", "", 'conn3x_thing.web__key["h1"].content') + thingStep("own");
  const project = memoryProject(["h1", "h2", "h3", "lb"]);
  project.write(`${defaultCircuit}circuit "lb" {\nhosts = { lb = "lb" }\n${steps}}\n`);
  const { problems, on } = await project.apply("one", { exclude: ["h1"] });
  expect([problems, on("lb")]).toEqual([[], "own"]);
});

describe("a handler whose notifying steps are only partly selected", () => {
  test("runs for the selected steps on a new host, and again when the others are applied", async () => {
    const project = createProject();
    expect((await project.apply("one", { tags: ["app"] })).on("h1")).toBe("key config unit0");
    expect((await project.apply("one", { tags: ["app"] })).on("h1")).toBe("");
    expect((await project.apply("one")).on("h1")).toBe("base a/b blog motd unit0");
    expect((await project.apply("one")).on("h1")).toBe("");
  });

  test("does not run for a new step that is not selected", async () => {
    const project = await createAppliedProject(web(sites()));
    project.write(web(thingStep("new", notify), sites()));
    expect(await project.apply("one", { step: ["site"] })).toMatchObject({ hosts: [], problems: [] });
    expect((await project.apply("one")).on("h1")).toBe("new unit0");
  });

  test("does not run on a new host where the selected step's condition is false", async () => {
    const project = createProject(web(thingStep("a", `when = host.name == "h1"\n${notify}`), sites()));
    expect(await project.apply("one", { step: ["a"] })).toMatchObject({ hosts: ["h1", "h1"], problems: [] });
  });

  test.each([
    ["a key", sites('"blog"'), "a/b unit0"],
    ["a step", "", "a/b blog unit0"],
  ])("does not miss the unselected removal of %s", async (_, rest, removal) => {
    const project = await createAppliedProject(web(thingStep("a", notify), sites()));
    project.write(web(thingStep("a", notify), rest));
    expect((await project.apply("two", { step: ["a"] })).problems).toEqual([
      expect.stringContaining('Handler "reload" would miss the removal of "site"'),
    ]);
    expect((await project.apply("one", { step: ["site"] })).on("h1")).toBe(removal);
    expect((await project.apply("two", { step: ["a"] })).on("h1")).toBe("a unit0");
  });
});
