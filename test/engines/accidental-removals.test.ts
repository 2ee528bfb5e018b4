/** Checks in every engine that an ordinary mistake deletes neither an application's data nor a circuit's objects. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { circuit, inRoot, selectRunners, useProjects } from "./maintenance/shop.ts";

const createProject = useProjects();

const read = (name: string) => (existsSync(inRoot(name)) ? readFileSync(inRoot(name), "utf8") : undefined);

const ignore = (setting = "content") => `drift { ignore = ["${setting}"] }`;

const file = (name: string, { path = name, settings = 'content = "seed"', more = ignore() } = {}) =>
  `step "${name}" {\nfile {\npath = "${inRoot(path)}"\n${settings}\n}\n${more}\n}\n`;

describe.each(selectRunners("embedded", "driven", "plain"))("$title", { timeout: 600_000 }, (runner) => {
  test("keeps a file whose ignored content has changed", async () => {
    const { apply, run } = createProject(runner);
    const block = `step "block" {\nblock {\ncreate = true\nname = "a"\npath = "${inRoot("block")}"\ncontent = "seed"\n}\n${ignore()}\n}\n`;
    const steps = (mode: string, late: string) => [
      ...["untouched", "filled", "moved"].map((name) => file(name)),
      file("binary", { settings: 'content_base64 = "AAAA"', more: ignore("content_base64") }),
      file("private", { settings: 'content = "seed"\nmode = "0600"' }),
      file("updated", { settings: `content = "seed"\nmode = "${mode}"` }),
      file("late", { more: late }),
      ...["copy", "same"].map((name) =>
        file(name, {
          settings: `source = "${inRoot("seed")}"\nmode = "${mode}"`,
          more: 'drift { mode = "warn" }',
        }),
      ),
      ...["secret", "intact"].map((name) =>
        file(name, {
          settings: `secret_content = "seed"\nmode = "${mode}"`,
          more: 'drift { mode = "warn" }',
        }),
      ),
      file("forced", { more: `${ignore()}\non_remove = "delete"` }),
      file("managed", { more: "" }),
      block,
    ];
    const text = (some: readonly string[]) => circuit("app", ["web1"], some.join(""));
    const kept = ["filled", "moved", "binary", "private", "updated", "late", "copy", "secret"];
    writeFileSync(inRoot("seed"), "seed");
    await apply(text(steps("0644", "")));
    for (const name of [...kept, "forced"]) writeFileSync(inRoot(name), "data");
    writeFileSync(inRoot("block"), read("block")!.replace("seed", "data"));
    await apply(text(steps("0664", ignore())));
    await run(0, "plan", "-detailed-exitcode");
    writeFileSync(inRoot("managed"), "data");

    const { output } = await apply(text([file("moved", { path: "new" })]));
    expect(output.replace(/\s+/g, " ")).toContain("a change on the host that its drift block keeps");
    expect(kept.map(read)).toEqual(kept.map(() => "data"));
    expect(read("block")).toContain("data");
    expect(["same", "intact"].map(read)).toEqual([undefined, undefined]);
    expect(["untouched", "forced", "managed", "new"].map(read)).toEqual([
      undefined,
      undefined,
      undefined,
      "seed",
    ]);
  });

  test("refuses the removals that a renamed group causes, unless the intent is stated", async () => {
    const { apply, run, workspace } = createProject(runner);
    const steps =
      file("page", { more: "" }) + file("flag", { more: 'when = contains(host.groups, "canary")' });
    const plain = circuit("app", ["web1"], steps);
    const port = /port = (\d+)/.exec(plain)![1];
    const hosts = '{ for name, host in local.all : name => host if contains(host.groups, "web") }';
    const text = `locals {\nall = provider::conn3x::ansible_inventory("hosts")\n}\n${plain.replace(/hosts = .*/, `hosts = ${hosts}`)}`;
    const declare = (web: string, canary: string, more = "") =>
      workspace.write(
        "hosts",
        `[${web}]\nweb1 ansible_host=127.0.0.1 ansible_port=${port}\n[${canary}]\nweb1\n${more}`,
      );
    const refuse = async () => (await run(1, "apply", "-auto-approve")).replace(/\s+/g, " ");
    declare("web", "canary");
    await apply(text);
    if (runner.mode !== "plain") {
      workspace.write("main.circuit.hcl", text.replace('"web")', '"wbe")'));
      expect(await refuse()).toContain('Circuit "app" no longer selects any host');
      workspace.write("main.circuit.hcl", text);
    }

    declare("webs", "canary");
    expect(await refuse()).toMatch(/Group "web" is not in the inventory.*Did you mean "webs"/);
    await run(0, "plan", "-destroy");
    declare("web", "canaries");
    await run(0, "apply", "-auto-approve", "-refresh-only");
    expect(await refuse()).toContain('Group "canary" is not in the inventory');
    expect(["page", "flag"].map(read)).toEqual(["seed", "seed"]);

    await apply(`provider "conn3x" {\nforget_groups = ["canary"]\n}\n${text}`);
    expect(["page", "flag"].map(read)).toEqual(["seed", undefined]);

    declare("webs", "canaries", "[web]\n");
    await apply(text);
    expect(["page", "flag"].map(read)).toEqual([undefined, undefined]);
    declare("webs", "canaries");
    await run(0, "plan", "-detailed-exitcode");
  });

  test("records the groups of an older state without a change, and protects a module", async () => {
    const { apply, run, workspace } = createProject(runner);
    const step = file("account", { more: 'when = length(setintersection(host.groups, ["web"])) > 0' });
    const plain = circuit("app", ["web1"], 'module "role" {\nsource = "./role"\n}\n');
    const port = /port = (\d+)/.exec(plain)![1];
    const declare = (group: string) =>
      workspace.write("hosts", `[${group}]\nweb1 ansible_host=127.0.0.1 ansible_port=${port}\n`);
    workspace.write("role/main.circuit.hcl", `circuit "role" {\n${step}}\n`);
    declare("web");
    await apply(plain.replace(/hosts = .*/, 'hosts = provider::conn3x::ansible_inventory("hosts")'));
    const path = join(workspace.directory, "terraform.tfstate");
    const older = JSON.parse(readFileSync(path, "utf8"), (key, value) =>
      key === "private" ? btoa(JSON.stringify({ ...JSON.parse(atob(value)), groups: undefined })) : value,
    );
    writeFileSync(path, JSON.stringify(older));

    await run(0, "plan", "-detailed-exitcode");
    await run(0, "apply", "-auto-approve");
    declare("webs");
    expect(await run(1, "apply", "-auto-approve")).toContain('Group "web" is not in the inventory');
    expect(read("account")).toBe("seed");
  });
});
