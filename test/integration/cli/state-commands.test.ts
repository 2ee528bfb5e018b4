/** Tests the commands that read or modify the state, after an apply on an in-process host. */

import { hash } from "node:crypto";
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stateVersion } from "../../../src/core/index.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;

beforeAll(async () => {
  program = await bundleReusedProgram();
  site = await openSite();
  const { status, stderr } = await conn3x("apply", "-auto-approve");
  expect([status, stderr]).toEqual([0, ""]);
});

afterAll(async () => {
  await site?.remove();
});

const conn3x = (...args: string[]) => program.run(args, { cwd: site.directory });
const runSuccessfully = async (...args: string[]) => {
  const { status, stdout, stderr } = await conn3x(...args);
  expect([status, stderr]).toEqual([0, ""]);
  return stdout;
};
const runExpectingError = async (...args: string[]) => {
  const { status, stderr } = await conn3x(...args);
  expect(status).toBe(1);
  return stderr.replace(/\s+/g, " ");
};
const statePath = () => join(site.directory, "terraform.tfstate");
const state = () => JSON.parse(readFileSync(statePath(), "utf8"));
const page = 'conn3x_file.web__page["web1"]';
const urn = "urn:conn3x:default::.::conn3x_file::web__page@web1";

describe("state list -secrets", () => {
  test("names every attribute in which the state file contains the secret or its hash", async () => {
    const traces = ["s3cret", hash("sha256", "s3cret")];
    const token = state().resources.find(({ name }: { name: string }) => name === "web__token");
    const holders = Object.entries(token.instances[0].attributes)
      .filter(([, value]) => traces.some((trace) => JSON.stringify(value).includes(trace)))
      .map(([name]) => name);
    const [first, ...others] = (await runSuccessfully("state", "list", "-secrets")).split("\n");
    const [address, attributes] = first!.split("\t");
    expect(address).toBe('conn3x_file.web__token["web1"]');
    expect(holders).toContain("content");
    expect(attributes!.split(", ")).toEqual(expect.arrayContaining(holders));
    expect(others).toEqual(["output.secret\tvalue", ""]);
    expect(await runSuccessfully("state", "list", "-secrets", "web/page")).toBe("");
  });

  test("includes the resources of other providers", async () => {
    const marked = (value: string) => [{ type: "get_attr", value }];
    const instance = { index_key: 0, schema_version: 0, attributes: { result: "x", old: null } };
    const resource = {
      ...{ mode: "managed", type: "random_password", name: "db" },
      provider: 'provider["registry.opentofu.org/hashicorp/random"]',
      instances: [{ ...instance, sensitive_attributes: [marked("old"), marked("result")] }],
    };
    writeFileSync(
      join(site.directory, "other"),
      JSON.stringify({ ...state(), outputs: {}, resources: [resource] }),
    );
    expect(await runSuccessfully("state", "list", "-secrets", "-state=other")).toBe(
      "random_password.db[0]\tresult\n",
    );
  });
});

describe("output", () => {
  test("hides sensitive values unless they are requested by name or as JSON", async () => {
    const path = site.path("srv/site/page");
    expect(await runSuccessfully("output")).toBe(`path = "${path}"\nsecret = <sensitive>\n`);
    expect(await runSuccessfully("output", "path")).toBe(`"${path}"\n`);
    expect(await runSuccessfully("output", "-raw", "path")).toBe(path);
    expect(await runSuccessfully("output", "-json", "path")).toBe(`"${path}"\n`);
    expect(await runSuccessfully("output", "-raw", "secret")).toBe("s3cret");
    expect(JSON.parse(await runSuccessfully("output", "-json"))).toEqual({
      path: { sensitive: false, type: "string", value: path },
      secret: { sensitive: true, type: "string", value: "s3cret" },
    });
  });

  test("reports unknown and missing outputs", async () => {
    expect(await runExpectingError("output", "paht")).toContain('no output "paht". Did you mean "path"?');
    expect(await runExpectingError("output", "-raw")).toContain("Missing output name");
    const { status, stdout } = await conn3x("output", "-state=none");
    expect([status, stdout.includes("Warning: No outputs found")]).toEqual([0, true]);
    expect(await runSuccessfully("output", "-json", "-state=none")).toBe("{}\n");
  });
});

describe("state", () => {
  test("list and show print the instances in the state", async () => {
    expect(await runSuccessfully("state", "list")).toBe(
      [
        'conn3x_directory.web__site["web1"]',
        page,
        'conn3x_file.web__token["web1"]',
        'conn3x_service_action.web__restart["web1"]\n',
      ].join("\n"),
    );
    expect(await runSuccessfully("state", "list", "conn3x_file.web__page")).toBe(`${page}\n`);
    const shown = await runSuccessfully("state", "show", page);
    expect(shown).toMatch(
      /^# web \/ page on web1\n# conn3x_file\.web__page\["web1"\]:\nresource "conn3x_file" "web__page" \{\n/,
    );
    expect(shown).toContain('mode        = "0640"');
    expect(await runSuccessfully("state", "show", urn)).toBe(shown);
    expect(await runExpectingError("state", "show", "urn:conn3x:default::conn3x_file::x")).toContain(
      "ADDRESS must be an address or a URN such as urn:conn3x:default::.::conn3x_file::web__config@web1",
    );
    expect(await runExpectingError("state", "show", "conn3x_file.web__pag")).toContain(
      "Did you mean conn3x_file.web__page?",
    );
    expect(await runExpectingError("state", "show", "conn3x_file.web__page[web1]")).toContain(
      `Write the address as 'conn3x_file.web__page["web1"]'`,
    );
    expect(await runExpectingError("state", "show")).toContain("conn3x state show [options] ADDRESS...");
  });

  test("mv changes the address of an instance or a resource", async () => {
    const before = state();
    const other = 'conn3x_file.web__other["web1"]';
    expect(await runSuccessfully("state", "mv", "-dry-run", page, other)).toBe(
      `Would move ${page} to ${other}\n`,
    );
    expect(await runSuccessfully("state", "mv", "-dry-run", urn, urn.replace("page", "other"))).toBe(
      `Would move ${page} to ${other}\n`,
    );
    expect(state()).toEqual(before);
    expect(await runSuccessfully("state", "mv", page, other)).toBe(`Moved ${page} to ${other}\n`);
    expect(await runSuccessfully("state", "list")).toContain(other);
    await runSuccessfully("state", "mv", "conn3x_file.web__other", "conn3x_file.web__page");
    expect(state().resources).toEqual(before.resources);
    expect(await runExpectingError("state", "mv", page, "conn3x_line.x")).toContain("Resource type mismatch");
    expect(await runExpectingError("state", "mv", page, 'conn3x_file.web__token["web1"]')).toContain(
      "is already in the state",
    );
    expect(await conn3x("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
  });

  test("rm forgets an instance without changing the host, and push restores it", async () => {
    const pulled = await runSuccessfully("state", "pull");
    expect(JSON.parse(pulled)).toEqual(state());
    expect(await runSuccessfully("state", "rm", "-dry-run", page)).toContain(
      "Would remove 1 instance from the state.",
    );
    expect(await runSuccessfully("state", "rm", "-dry-run", urn)).toContain(`Would remove ${page}\n`);
    expect(await runSuccessfully("state", "rm", "conn3x_file.web__page")).toContain(
      `Removed ${page}\nRemoved 1 instance from the state.`,
    );
    expect(await runSuccessfully("state", "list")).not.toContain(page);
    expect(existsSync(site.path("srv/site/page"))).toBe(true);
    writeFileSync(join(site.directory, "saved"), pulled);
    expect(await runExpectingError("state", "push", "saved")).toContain(
      "Pushed state is older than the stored state",
    );
    const other = join(site.directory, "other");
    writeFileSync(other, pulled.replace(/"lineage": "[^"]*"/, '"lineage": "another"'));
    expect(await runExpectingError("state", "push", "other")).toContain("lineage does not match");
    const { serial } = state();
    await runSuccessfully("state", "push", "-force", "saved");
    expect(state()).toEqual({ ...JSON.parse(pulled), serial: serial + 1 });
    for (const name of ["saved", "other"]) rmSync(join(site.directory, name));
    expect(await conn3x("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
  });

  test("leaves no lock or journal file behind", () => {
    expect(readdirSync(site.directory).filter((name) => /lock|journal/.test(name))).toEqual([]);
  });
});

describe("show -json", () => {
  test("uses OpenTofu's format", async () => {
    const shown = JSON.parse(await runSuccessfully("show", "-json"));
    expect(Object.keys(shown)).toEqual(["format_version", "terraform_version", "values"]);
    const found = shown.values.root_module.resources.find(
      ({ address }: { address: string }) => address === page,
    );
    expect(found).toMatchObject({
      mode: "managed",
      type: "conn3x_file",
      name: "web__page",
      index: "web1",
      provider_name: "registry.opentofu.org/conn3x/conn3x",
      schema_version: stateVersion,
      values: { mode: "0640", content: "hello\n" },
      depends_on: ["conn3x_directory.web__site"],
    });
    const token = shown.values.root_module.resources.find(
      ({ name }: { name: string }) => name === "web__token",
    );
    expect(token.sensitive_values).toMatchObject({ content: true });
    expect(JSON.parse(await runSuccessfully("show", "-json", "-state=none"))).not.toHaveProperty("values");
  });
});

describe("console", () => {
  const runConsole = (input: string) => program.run(["console"], { cwd: site.directory, input });

  test("evaluates expressions with variables and the state", async () => {
    const { status, stdout } = await runConsole(`upper(var.text)\nvar.secret\n${page}.mode\n1 + 1\n`);
    expect([status, stdout]).toEqual([0, '"HELLO"\n(sensitive value)\n"0640"\n2\n']);
  });

  test("exits at the first error when reading from a pipe", async () => {
    const { status, stdout, stderr } = await runConsole("nope(1)\n2\n");
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toContain("nope");
  });
});

test("graph prints an edge from each resource to its dependencies", async () => {
  const text = await runSuccessfully("graph");
  expect(text).toContain('  "conn3x_file.web__page" -> "conn3x_directory.web__site";\n');
  expect(text).toContain('  "conn3x_file.web__page" [label="web / page"];\n');
  // The token depends on the directory through the page, so a direct edge would be redundant.
  expect(text).not.toContain('"conn3x_file.web__token" -> "conn3x_directory.web__site"');
});

describe("drift", () => {
  test("reports no drift if nothing has changed", async () => {
    expect(await runSuccessfully("drift")).toBe("\nNo drift found in 4 instances on 1 host.\n");
  });

  test("reports expected and actual values by host and step, and writes only the record that the status shows", async () => {
    chmodSync(site.path("srv/site/page"), 0o600);
    writeFileSync(site.path("srv/site/token"), "theirs");
    const readFiles = () =>
      listFilesBelow(site.directory)
        .filter((name) => !name.startsWith("terraform.tfstate.history/"))
        .map((name) => [name, readFileSync(join(site.directory, name))]);
    const before = readFiles();
    const { status, stdout } = await conn3x("drift");
    expect(status).toBe(2);
    expect(stdout).toMatch(
      /~ page +file \S+ +web1 +changed outside Conn3x\n +~ mode: expected "0640", found "0600"\n +~ token/,
    );
    expect(stdout).toContain("content: expected (sensitive value), found (sensitive value)");
    expect(stdout).toContain("\nDrift: 2 instances on 1 of 1 host.\n");
    expect(stdout).not.toMatch(/s3cret|theirs/);
    const json = await conn3x("drift", "-json");
    expect(json.status).toBe(2);
    expect(JSON.parse(json.stdout).drift[0]).toEqual({
      host: "web1",
      circuit: "web",
      step: "page",
      address: page,
      urn,
      mode: "enabled",
      gone: false,
      changes: [{ path: "mode", owner: "configuration", expected: "0640", found: "0600" }],
    });
    expect(json.stdout).not.toMatch(/s3cret|theirs/);
    expect(readFiles()).toEqual(before);
    const report = await runSuccessfully("status");
    expect(report).toMatch(
      /^1 host: 1 drifted\..*\nweb1 +drifted +\w+ ago, succeeded .*web\/page on web1: changed: mode/s,
    );
    expect(report).not.toMatch(/s3cret|theirs/);
  });

  test("keeps reporting drift after a refresh until an apply reverts it", async () => {
    const planned = await conn3x("plan", "-refresh-only", "-detailed-exitcode");
    expect(planned.status).toBe(2);
    expect(planned.stdout).toContain('mode: expected "0640", found "0600"');
    expect(await conn3x("apply", "-refresh-only", "-auto-approve")).toMatchObject({ status: 0, stderr: "" });
    expect(
      state().resources.find(({ name }: { name: string }) => name === "web__page").instances[0].attributes
        .mode,
    ).toBe("0600");
    expect(await conn3x("plan", "-refresh-only", "-detailed-exitcode")).toMatchObject({ status: 0 });
    expect(await conn3x("drift")).toMatchObject({ status: 2 });
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(await conn3x("drift")).toMatchObject({ status: 0 });
  });

  test("reports an unreachable host instead of skipping it silently", async () => {
    site.write(site.circuit.replace(`port = ${site.host.port}`, "port = 1"));
    const { status, stdout } = await conn3x("drift");
    expect(status).toBe(3);
    expect(stdout).toContain("1 of 1 host was not read: web1.");
    site.write(site.circuit);
    const planned = await conn3x("plan", "-refresh=false");
    expect(planned.stdout).toContain("web1 was not read. The state matches the configuration, but drift");
  });

  test("reports an object that was deleted outside Conn3x", async () => {
    rmSync(site.path("srv/site/page"));
    const { status, stdout } = await conn3x("drift");
    expect([status, /- page .* web1 +deleted outside Conn3x\n/.test(stdout)]).toEqual([2, true]);
  });
});

describe("a deposed object", () => {
  const other = () => join(site.directory, "left.tfstate");
  const writeDeposedState = (onlyOld: boolean): void => {
    const file = state();
    const resource = file.resources.find(({ name }: { name: string }) => name === "web__page");
    const old = { ...structuredClone(resource.instances[0]), deposed: "6f5eb581" };
    old.attributes.path = "/old";
    resource.instances = onlyOld ? [old] : [...resource.instances, old];
    writeFileSync(other(), JSON.stringify(file));
  };
  const stored = () =>
    JSON.parse(readFileSync(other(), "utf8")).resources.flatMap(
      ({ name, instances }: { name: string; instances: { index_key: string; deposed?: string }[] }) =>
        instances.map(
          ({ index_key, deposed }) => `${name} ${index_key}${deposed === undefined ? "" : " old"}`,
        ),
    );

  test("is listed with its instance, shown by show and not by state show, as OpenTofu does", async () => {
    writeDeposedState(false);
    const list = (await runSuccessfully("state", "list", "-state=left.tfstate")).split("\n");
    expect(list.filter((address) => address === page)).toHaveLength(1);
    const shown = await runSuccessfully("show", "-state=left.tfstate");
    expect(shown).toContain(`# ${page}:\n`);
    expect(shown).toContain(`# ${page}: (deposed object 6f5eb581)\n`);
    expect(await runSuccessfully("state", "show", "-state=left.tfstate", page)).not.toContain("/old");
    const { resources } = JSON.parse(await runSuccessfully("show", "-json", "-state=left.tfstate")).values
      .root_module;
    const of = resources.filter(({ address }: { address: string }) => address === page);
    expect(of.map(({ deposed_key }: { deposed_key?: string }) => deposed_key)).toEqual([
      undefined,
      "6f5eb581",
    ]);
    writeDeposedState(true);
    expect((await runSuccessfully("state", "list", "-state=left.tfstate")).split("\n")).toContain(page);
    expect(await runExpectingError("state", "show", "-state=left.tfstate", page)).toContain(
      "Address not found in state",
    );
  });

  test("is moved and removed together with its instance", async () => {
    writeDeposedState(false);
    const moved = 'conn3x_file.web__page["web2"]';
    expect(await runSuccessfully("state", "mv", "-state=left.tfstate", page, moved)).toBe(
      `Moved ${page} to ${moved}\n`,
    );
    expect(stored()).toEqual(expect.arrayContaining(["web__page web2", "web__page web2 old"]));
    expect(await runSuccessfully("state", "rm", "-state=left.tfstate", moved)).toContain(
      "Removed 1 instance from the state.",
    );
    expect(stored().filter((name: string) => name.startsWith("web__page"))).toEqual([]);
  });
});
