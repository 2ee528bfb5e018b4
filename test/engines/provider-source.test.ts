/** Checks that every engine uses the provider that `required_providers` names, and that they can share its state. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { providerAddress } from "../../provider/server/handshake.ts";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { reusedProgram } from "../support/program.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { createMirror, openWorkspace } from "./workspace.ts";

const privateSource = "registry.example.com/acme/conn3x";
const mirror = mkdtempSync(join(tmpdir(), "conn3x-mirror-"));
beforeAll(async () => {
  const { directory } = await bundleProvider("provider/main.ts");
  createMirror(mirror, join(directory, "terraform-provider-conn3x"));
  rmSync(directory, { recursive: true });
  for (const source of [privateSource, "registry.terraform.io/conn3x/conn3x"])
    cpSync(join(mirror, providerAddress), join(mirror, source), { recursive: true });
});
afterAll(() => rmSync(mirror, { recursive: true }));

const requirement = (entry: string): string => `terraform {\nrequired_providers {\nconn3x = ${entry}\n}\n}\n`;
const step = (name: string): string =>
  `step "note" {\nfile {\npath = "\${abspath(path.root)}/${name}.txt"\ncontent = "note"\n}\n}`;

function openSite(engine: Engine, files: Readonly<Record<string, string>>) {
  const workspace = openWorkspace({
    engine,
    provider: { mirror },
    files: {
      "main.circuit.hcl": `circuit "web" {\nhosts = { here = "localhost" }\nssh { transport = "local" }\n${step("web")}\nmodule "inner" { source = "./inner" }\n}\n`,
      "inner/main.circuit.hcl": `circuit "inner" {\n${step("inner")}\n}\n`,
      ...files,
    },
  });
  onTestFinished(workspace.remove);
  const conn3x = (...args: readonly string[]) => reusedProgram.run(args, { cwd: workspace.directory });
  const listProviders = (): readonly string[] => {
    const state = JSON.parse(readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8"));
    return state.resources.flatMap(({ type, provider }: { type: string; provider: string }) =>
      type === "terraform_data" ? [] : [provider],
    );
  };
  return { ...workspace, conn3x, listProviders };
}

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("shares a state with the embedded engine under a private source address", async () => {
    const site = openSite(engine, { "versions.tf": requirement(`{ source = "${privateSource}" }`) });
    expect(await site.conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(site.listProviders()).toEqual(Array(2).fill(`provider["${privateSource}"]`));
    expect((await site.conn3x("show", "-json")).stdout).not.toContain(providerAddress);
    expect(await site.conn3x("plan", `-engine=${engine.program}`, "-detailed-exitcode")).toMatchObject({
      status: 0,
    });
    const { stdout } = await site.run(["init", "-no-color"]);
    expect(stdout.match(/(?<=Installed )\S+/g)).toEqual([privateSource]);
    expect(await site.run(["plan", "-detailed-exitcode"])).toMatchObject({ status: 0 });
  });

  test("keeps the address that the engine gives to a source without a host", async () => {
    const site = openSite(engine, { "versions.tf": requirement('{ source = "conn3x/conn3x" }') });
    expect(await site.conn3x("apply", `-engine=${engine.program}`, "-auto-approve")).toMatchObject({
      status: 0,
    });
    const recorded = site.listProviders();
    rmSync(join(site.directory, "web.txt"));
    expect((await site.conn3x("apply", "-auto-approve")).stdout).toContain("Apply complete");
    expect(site.listProviders()).toEqual(recorded);
  });

  test.each([
    ["in the root module", "versions.tf", "hcl"],
    ["with JSON output", "versions.tf", "json"],
    ["in a child module", "inner/versions.tf", "hcl"],
    ["in an override file", "a_override.tf", "hcl"],
  ])("enforces a version pin %s that was edited after the compilation", async (_, name, format) => {
    const pin = (version: string) => requirement(`{ source = "${providerAddress}", version = "${version}" }`);
    const site = openSite(engine, { [name]: pin(manifest.version) });
    expect(await site.conn3x("compile", `-format=${format}`)).toMatchObject({ status: 0 });
    site.write(name, pin("9.9.9"));
    const { status, stdout, stderr } = await site.run(["init", "-no-color"]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("9.9.9")]);
    expect(stdout).toContain('conn3x/conn3x versions matching "9.9.9"');
  });

  test.each(["hcl", "json"])("keeps configuration_aliases in %s output", async (format) => {
    const site = openSite(engine, {
      "main.tf": `${requirement(`{ source = "${privateSource}" }`)}provider "conn3x" { alias = "edge" }\nmodule "edge" {\nsource = "./edge"\nproviders = { conn3x.edge = conn3x.edge }\n}\n`,
      "edge/main.tf": `${requirement(`{ source = "${privateSource}", configuration_aliases = [conn3x.edge] }`)}resource "conn3x_file" "a" {\nprovider = conn3x.edge\npath = "\${abspath(path.root)}/edge.txt"\ncontent = "edge"\nssh = {\naddress = "localhost"\ntransport = "local"\n}\n}\n`,
    });
    expect(await site.conn3x("compile", `-format=${format}`)).toMatchObject({ status: 0 });
    expect(await site.run(["init"])).toMatchObject({ status: 0 });
    expect(await site.apply()).toMatchObject({ status: 0 });
    expect(site.listProviders()).toContain(`provider["${privateSource}"].edge`);
  });
});
