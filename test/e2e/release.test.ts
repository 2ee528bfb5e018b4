/**
 * Installs the release files as described in docs/guides/install.md on a host without Node.js, and uses that host as
 * the controller. The OpenTofu guide shares this release, because building one takes long.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { findEngines } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { buildRelease, followGuide } from "../support/opentofu-guide.ts";

const name = `conn3x-${manifest.version}-linux-${process.arch}`;
const circuit = `circuit "self" {
  hosts = { here = { address = "localhost", transport = "local" } }
  step "note" {
    file {
      path    = "/srv/note"
      content = "from one file"
    }
  }
}`;

describeLab("a release on a controller", () => {
  const lab = labHosts(1);
  let home: string;
  let directory: string;
  const here = (command: string) => promisify(execFile)("sh", ["-ec", command], { cwd: directory });
  const there = (command: string, input?: string | Buffer) =>
    lab.hosts[0]!.must(`export HOME=/root; cd /srv && ${command}`, input);

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), "conn3x-release-"));
    directory = await buildRelease(home);
    await there("apt-get install -qy libatomic1");
    await there("! command -v node && cat > conn3x && chmod 755 conn3x", readFileSync(join(directory, name)));
  }, 600_000);
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  test("every file has a checksum", async () => {
    const { stdout } = await here("sha256sum -c SHA256SUMS");
    // The provider's directory has its own checksum file, which does not cover the documentation.
    const provider = `conn3x-${manifest.version}-provider`;
    const listChecked = (output: string) => output.match(/^.*(?=: OK$)/gm) ?? [];
    expect([...listChecked(stdout), "SHA256SUMS", provider].sort()).toEqual(readdirSync(directory).sort());
    const sums = `terraform-provider-conn3x_${manifest.version}_SHA256SUMS`;
    const checked = listChecked((await here(`cd ${provider} && sha256sum -c ${sums}`)).stdout);
    expect([...checked, sums, "docs"].sort()).toEqual(readdirSync(join(directory, provider)).sort());
  });

  test.for(findEngines().filter((engine) => engine.name === "tofu"))(
    "docs/guides/opentofu.md works as written",
    { timeout: 400_000 },
    async (engine) => {
      const output = await followGuide(home, engine, lab);
      expect(output).toContain("Apply complete! 1 of 1 host changed. 1 created.");
      expect(output).toContain("successfully initialized");
      expect(output).toContain('"address":"conn3x_file.web__note');
      expect(output).toContain("Destroy complete! Resources: 1 destroyed.");
      await there("test ! -e guide");
    },
  );

  test("passes the smoke test of the release workflow", async () => {
    const script = join(import.meta.dirname, "../../scripts/release/smoke-test.sh");
    const { stdout } = await promisify(execFile)(script, [
      directory,
      ...findEngines().map(({ program }) => program),
    ]);
    expect(stdout).toContain("The smoke test has passed.");
  }, 300_000);

  test("the single-file executable detects corruption, survives concurrent first starts, and applies a circuit", async () => {
    expect(await there("head -c 99999 conn3x > cut; ! sh cut version 2>&1")).toContain("Verify its checksum");
    expect(await there("ls -A ~/.cache/conn3x")).toBe("");
    expect((await there("{ ./conn3x version & ./conn3x version; wait; }")).match(/^Conn3x v/gm)).toHaveLength(
      2,
    );
    expect(await there("ls -A ~/.cache/conn3x")).toMatch(/^release-\w+\n$/);
    await there("cat > main.circuit.hcl && ./conn3x apply -auto-approve", circuit);
    expect(await there("cat note")).toBe("from one file");
  });

  test("the single-file executable uses only a private cache of the current user", async () => {
    await there("HOME=/home/deploy ./conn3x version && test ! -e /home/deploy/.cache/conn3x");
    await there("XDG_CACHE_HOME=relative ./conn3x version && test ! -e relative");
    expect(await there("find ~/.cache/conn3x -type f -delete; ! ./conn3x version 2>&1")).toContain(
      "is incomplete",
    );
    expect(await there("chmod 755 ~/.cache/conn3x/release-*; ! ./conn3x version 2>&1")).toContain(
      "is not private",
    );
    expect(await there("chown deploy ~/.cache/conn3x; ! ./conn3x version 2>&1")).toContain(
      "belongs to another user",
    );
  });

  test("the archive installs the CLI and its shell completion", async () => {
    await there(
      "tar -xz -C /usr/local --strip-components=1 --keep-directory-symlink",
      readFileSync(join(directory, `${name}.tar.gz`)),
    );
    expect(await there("ln -s /usr/local/bin/conn3x linked && ./linked version")).toMatch(/^Conn3x v/);
    expect(
      await there("bash -c '. /usr/local/share/bash-completion/completions/conn3x; complete -p conn3x'"),
    ).toContain("-F");
  });

  test("the worker's archive adds the package that conn3x worker needs", async () => {
    const start = "! TEMPORAL_ADDRESS=127.0.0.1:1 conn3x worker -allowed-signers=/etc/hostname 2>&1";
    await there(
      "mkdir worker && cat > worker/main.circuit.hcl",
      'fleet {}\nterraform {\n  backend "pg" {}\n}\n',
    );
    expect(await there(`cd worker && ${start}`)).toContain("missing-worker-package");
    await there(
      "tar -xz -C /usr/local --strip-components=1 --keep-directory-symlink",
      readFileSync(join(directory, `${name.replace("conn3x", "conn3x-worker")}.tar.gz`)),
    );
    // The worker loads its package, including the native library, before it checks the backend.
    expect(await there(`cd worker && ${start}`)).toContain("conn3x init");
  });

  test("the npm package includes the manual page", async () => {
    await here(
      `npm install --global --offline --cache cache --prefix prefix ./conn3x-${manifest.version}.tgz; prefix/bin/conn3x kinds`,
    );
    expect(await here("groff -man -ww -Tutf8 -P-cbu prefix/share/man/man1/conn3x.1")).toEqual({
      stdout: expect.stringMatching(/conn3x apply \[options\].* -auto-approve\n/s),
      stderr: "",
    });
  });

  const prefix = `conn3x-${manifest.version}`;
  test.each([
    [
      `tar -xzOf ${prefix}.tgz package/dist/FILE`,
      ["iconv-lite", "tar", "vscode-languageserver", "@vitest/expect"],
    ],
    [`tar -xzOf ${name}.tar.gz ${name}/lib/conn3x/dist/FILE`, ["ssh2", "node"]],
    [`unzip -p ${prefix}-provider/*.zip FILE`, ["@grpc/grpc-js", "age-encryption", "node"]],
    [`tar -xzOf ${prefix}-mirror.tar.gz ${prefix}-mirror/FILE`, ["ssh2"]],
    [`tar -xzOf conn3x-worker-${manifest.version}.tgz package/FILE`, ["@temporalio/workflow", "source-map"]],
  ])("%s reads the licences and the bill of materials", async (command, expected) => {
    const read = async (file: string) => (await here(command.replace("FILE", file))).stdout;
    const { components } = JSON.parse(await read("sbom.cdx.json")) as { components: { name: string }[] };
    const names = components.map((component) => component.name);
    expect(names).toEqual(expect.arrayContaining(expected));
    const licences = await read("THIRD-PARTY-LICENSES");
    expect(licences.match(/(?<=^==== )\S+/gm)).toEqual(names.filter((one) => one !== "node"));
    if (names.includes("ssh2")) expect(licences).toMatch(/==== ssh2 .*Brian White/s);
    // This package has no licence file. The text is in the header of one of its sources.
    if (names.includes("@bufbuild/protobuf")) expect(licences).toContain("Copyright 2008 Google Inc.");
  });
});
