import { expect, test } from "vitest";
import { memoryProject, thingStep } from "../../testing/memory-project.ts";

const filter = (group: string) =>
  `{ for name, host in local.all : name => host if contains(host.groups, ${group}) }`;

/** Applies a circuit to the group `web`, changes its hosts, and returns the problems of the second apply. */
async function changeHosts(
  hosts: string,
  { settings = "", webGroup = "web", mode = "normal" as "normal" | "destroy" } = {},
) {
  const { write, apply } = memoryProject(["m1", "m2"]);
  const configure = (expression: string, group: string) =>
    write(`locals {
      all = { a = { address = "m1", groups = ["${group}"] }, b = { address = "m2", groups = ["database"] } }
      misspelled = ${filter('"wbe"')}
    }
    circuit "c" {\nhosts = ${expression}\n${settings}\n${thingStep("one")}}\n`);
  configure(filter('"web"'), "web");
  expect((await apply("1")).on("m1")).toBe("one");
  configure(hosts, webGroup);
  return (await apply("1", { mode })).problems;
}

test.each([
  [filter('"wbe"'), "web", /^Circuit "c" no longer selects any host/],
  ["local.misspelled", "web", /^Circuit "c" no longer selects any host/],
  [filter('"web"'), "wbe", /^Group "web" is not in the inventory: .* Did you mean "wbe"\?/],
  [`false ? ${filter('"web"')} : {}`, "web", /^Circuit "c" no longer has any hosts/],
  ["{ for name, host in local.all : name => host if false }", "web", /^Circuit "c" no longer has any hosts/],
])("reports hosts = %s if the inventory has the group %s", async (hosts, webGroup, problem) => {
  expect(await changeHosts(hosts, { webGroup })).toEqual([expect.stringMatching(problem)]);
});

test.each([
  ["the hosts are literally empty", "{}", {}],
  ["another host is selected", filter('"database"'), {}],
  ["a missing group is only excluded", filter('"database") && !contains(host.groups, "old"'), {}],
  ["nothing is deleted", filter('"wbe"'), { settings: 'on_host_removed = "forget"' }],
  ["everything is destroyed", filter('"wbe"'), { mode: "destroy" }],
] as const)("does not warn if %s", async (_, hosts, options) => {
  expect(await changeHosts(hosts, options)).toEqual([]);
});
