/** Tests the selection of steps in circuit modules. */
import { expect, test } from "vitest";
import type { RunFilterOptions } from "../../../src/engine/select/selection-options.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";

const call = (name: string, more: string, from = "."): string =>
  `module "${name}" {\nsource = "${from}/${name}"\nv = var.v\n${more}\n}\n`;
const circuitModule = (name: string, members: string): string =>
  `variable "v" {}\ncircuit "${name}" {\n${members}}\n`;

function createProject() {
  const project = memoryProject(["h1", "h2"]);
  project.write(`circuit "web" {
    hosts = { h1 = "h1", h2 = { address = "h2", groups = ["canary"] } }
    ${thingStep("base")}
    ${call("nginx", 'tags = ["nginx"]\nnotify = [handler.purge]\nwhen = host.facts.hostname != ""')}
    ${thingStep("report", "", "module.nginx.versions[host.name]")}
    ${thingStep("motd", "notify = [handler.purge]")}${unitHandler("purge", 1)}
  }\n`);
  const sites = call("site", 'for_each = toset(["blog", "shop"])\nname = each.key\ntags = ["sites"]', "..");
  const members = thingStep("package") + thingStep("config", "notify = [handler.reload]") + sites;
  const versions = "{ for host, one in conn3x_thing.server__package : host => one.content }";
  project.write(circuitModule("server", members + unitHandler("reload", 0)), "nginx/main.circuit.hcl");
  project.write(`output "versions" {\nvalue = ${versions}\n}\n`, "nginx/outputs.tf");
  const root = 'step "root" {\nthing {\nname = var.name\ncontent = var.v\n}\n}\n';
  project.write(`variable "name" {}\n${circuitModule("site", root)}`, "site/main.circuit.hcl");
  return project;
}

test.each<[RunFilterOptions, string]>([
  [{ step: ["web/nginx/config"] }, "config unit0 unit1"],
  [{ step: ["nginx"] }, "package config blog shop unit0 unit1"],
  [{ step: ['web / nginx / site["shop"] / root'] }, "shop unit1"],
  [{ step: ["root"] }, "blog shop unit1"],
  [{ step: ["report"] }, "package report unit1"],
  [{ step: ["motd"] }, "motd unit1"],
  [{ tags: ["nginx"] }, "package config blog shop unit0 unit1"],
  [{ tags: ["nginx"], skipTags: ["sites"] }, "package config unit0 unit1"],
  [{ exclude: ["nginx"] }, "base motd unit1"],
  [{ exclude: ["module.web__nginx", "motd"] }, "base"],
  [{ exclude: ["nginx/config", 'site["blog"]'] }, "base package shop report motd unit1"],
  [{}, "base package config blog shop unit0 report motd unit1"],
])("with %j, applies these steps to a new or existing canary host: %s", async (names, expected) => {
  const project = createProject();
  const applySelection = async (v: string) => {
    const { problems, on } = await project.apply(v, { ...names, limit: ["canary"] });
    return [problems, on("h1"), on("h2")];
  };
  expect(await applySelection("one")).toEqual([[], "", expected]);
  expect(await applySelection("one")).toEqual([[], "", ""]);
  expect((await project.apply("one")).problems).toEqual([]);
  expect(await applySelection("two")).toEqual([[], "", expected]);
});

test("suggests the closest match for a misspelled step path", async () => {
  expect((await createProject().apply("one", { step: ["web/ngnix/config"] })).problems).toEqual([
    expect.stringContaining("Did you mean web/nginx/config?"),
  ]);
});
