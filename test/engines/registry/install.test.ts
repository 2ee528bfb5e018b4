/** Installs the released provider from a loopback registry with the real engines, and runs it without Node.js on the PATH. */
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import AdmZip from "adm-zip";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { signChecksums, writeProviderRelease } from "../../../scripts/release/provider.mjs";
import { readRuntime } from "../../../scripts/release/runtime.mjs";
import { type ProviderRegistry, startProviderRegistry } from "../../support/registry/provider-registry.ts";
import { createSigningKey, type SigningKey } from "../../support/registry/signing-key.ts";
import { compileDirectory } from "../compile-directory.ts";
import { type Engine, findEngines, withTitles } from "../engine.ts";
import { openWorkspace, type Workspace } from "../workspace.ts";

const prefix = "terraform-provider-conn3x_1.2.3";
const zipName = `${prefix}_linux_${process.arch === "x64" ? "amd64" : process.arch}.zip`;
const sumsName = `${prefix}_SHA256SUMS`;
const sha256 = (bytes: Buffer): string => hash("sha256", bytes);

let root: string;
let release: string;
let key: SigningKey;
let registry: ProviderRegistry;

beforeAll(async () => {
  const { directory, program } = await bundleProvider("provider/main.ts");
  root = directory;
  release = join(root, "release");
  key = createSigningKey();
  const options = { directory: release, version: "1.2.3", program, thirdPartyLicences: "", sbom: "{}" };
  signChecksums(writeProviderRelease({ ...options, runtimes: [readRuntime()] }), key.id, key.environment);
  registry = await startProviderRegistry(key);
  // The local transport needs the standard utilities, which can be in the same directory as Node.js.
  mkdirSync(join(root, "bin"));
  for (const name of readdirSync("/usr/bin"))
    if (!/^node(js)?$/.test(name)) symlinkSync(join("/usr/bin", name), join(root, "bin", name));
});
beforeEach(() => registry.publish(release));
afterAll(async () => {
  await registry.close();
  key.remove();
  rmSync(root, { recursive: true });
});

const findProgram = (name: string): string =>
  execFileSync("sh", ["-c", 'command -v "$0"', name], { encoding: "utf8" }).trim();

function open(engine: Engine, files: Readonly<Record<string, string>>, environment = {}): Workspace {
  const workspace = openWorkspace({
    engine: { ...engine, program: findProgram(engine.program) },
    files,
    provider: { registry },
    environment: { PATH: join(root, "bin"), ...environment },
  });
  onTestFinished(() => workspace.remove());
  return workspace;
}

const requireProvider = (): string => `terraform {
  required_providers {
    conn3x = { source = "${registry.host}/acme/conn3x", version = "~> 1.2" }
  }
}
`;

async function succeed(workspace: Workspace, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await workspace.run(args);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

/** Publishes a valid zip with another program, and returns a checksum file that matches it. */
function replaceZip(): Buffer {
  const zip = new AdmZip();
  zip.addFile("terraform-provider-conn3x_v1.2.3", Buffer.from("#!/bin/sh\n"), "", 0o755);
  const [original, forged] = [registry.files.get(zipName)!, zip.toBuffer()];
  registry.files.set(zipName, forged);
  return Buffer.from(String(registry.files.get(sumsName)).replace(sha256(original), sha256(forged)));
}

const attacks: readonly (readonly [title: string, tamper: () => unknown, error: RegExp])[] = [
  ["a tampered zip", replaceZip, /archive has incorrect checksum/],
  [
    "a tampered zip with matching checksums",
    () => registry.files.set(sumsName, replaceZip()),
    /invalid signature/,
  ],
  [
    "checksums that another key has signed",
    () => {
      const other = createSigningKey();
      onTestFinished(() => other.remove());
      const forged = join(root, sumsName);
      writeFileSync(forged, replaceZip());
      signChecksums(forged, other.id, other.environment);
      for (const suffix of ["", ".sig"]) registry.files.set(sumsName + suffix, readFileSync(forged + suffix));
    },
    /signature from unknown issuer/,
  ],
];

test("the checksums cover the zip and the manifest, and have a binary signature", () => {
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { cwd: release, env: key.environment, encoding: "utf8", stdio: "pipe" });
  expect(run("sha256sum", "--strict", "-c", sumsName)).toBe(`${zipName}: OK\n${prefix}_manifest.json: OK\n`);
  expect(run("gpg", "--status-fd=1", "--verify", `${sumsName}.sig`, sumsName)).toContain(`GOODSIG ${key.id}`);
  expect(readFileSync(join(release, `${sumsName}.sig`), "latin1")).not.toContain("BEGIN PGP");
});

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("installs the signed provider from a private registry, and applies without Node.js", async () => {
    const workspace = open(engine, {
      "main.tf": `${requireProvider()}
resource "conn3x_file" "note" {
  path    = abspath("note")
  content = "from the registry"
  ssh = {
    address   = "localhost"
    transport = "local"
  }
}
`,
    });
    expect(spawnSync("node", ["-v"], { env: { PATH: join(root, "bin") } }).error).toMatchObject({
      code: "ENOENT",
    });
    expect(await succeed(workspace, "init", "-no-color")).toContain(`signed, key ID ${key.id})`);
    expect(readFileSync(join(workspace.directory, ".terraform.lock.hcl"), "utf8")).toContain(
      `"zh:${sha256(registry.files.get(zipName)!)}"`,
    );
    expect(await succeed(workspace, "plan", "-no-color", "-out=tfplan")).toContain("1 to add");
    // The engine verifies the installed files again, so this also shows that the provider does not modify its package.
    await succeed(workspace, "apply", "tfplan");
    expect(readFileSync(join(workspace.directory, "note"), "utf8")).toBe("from the registry");
  });

  test.each(attacks)("refuses %s", async (_, tamper, error) => {
    tamper();
    const workspace = open(engine, { "main.tf": requireProvider() });
    const { status, stderr } = await workspace.run(["init", "-no-color"]);
    expect(stderr.replace(/\s+/g, " ")).toMatch(error);
    expect(status).toBe(1);
    const installed = readdirSync(workspace.directory, { recursive: true, encoding: "utf8" });
    expect(installed.filter((path) => path.includes("terraform-provider-"))).toEqual([]);
  });

  test("applies a compiled circuit from the default address, through a plugin cache with a space in its path", async () => {
    const circuit = `circuit "self" {
  hosts = { here = { address = "localhost", transport = "local" } }
  step "note" {
    file {
      path    = abspath("note")
      content = "compiled"
    }
  }
}
`;
    const cache = mkdtempSync(join(root, "plugin cache "));
    const workspace = open(engine, { "main.circuit.hcl": circuit }, { TF_PLUGIN_CACHE_DIR: cache });
    await compileDirectory(workspace.directory);
    expect(await succeed(workspace, "init", "-no-color")).toContain(`signed, key ID ${key.id})`);
    await succeed(workspace, "apply", "-auto-approve");
    expect(readFileSync(join(workspace.directory, "note"), "utf8")).toBe("compiled");
    await succeed(workspace, "plan", "-detailed-exitcode");
  });
});
