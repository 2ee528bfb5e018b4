/** The projects of `examples/typescript`: compiled against the built package, synthesized, and applied to a real host. */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { layOutMirror } from "../../scripts/mirror.mjs";
import { findEngines } from "../engines/engine.ts";
import { openWorkspace } from "../engines/workspace.ts";
import { copyBuild } from "../support/copy-repository.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

const root = join(import.meta.dirname, "../..");
const [engine] = findEngines();

describeLab("circuits in TypeScript", () => {
  const lab = labHosts(1);
  let projects: string;
  beforeAll(() => {
    projects = mkdtempSync(join(tmpdir(), "conn3x-constructs-"));
    cpSync(join(root, "examples/typescript"), projects, { recursive: true });
    // Copy the package instead of linking it, so that it resolves only the CDK of each project.
    for (const [project, peers] of Object.entries({ standalone: [], cdktn: ["cdktn"], cdktf: ["cdktf"] })) {
      const modules = join(projects, project, "node_modules");
      mkdirSync(modules);
      copyBuild(join(modules, "conn3x"));
      cpSync(join(root, "package.json"), join(modules, "conn3x/package.json"));
      for (const name of ["constructs", ...peers])
        symlinkSync(join(root, "node_modules", name), join(modules, name));
    }
  });
  afterAll(() => rmSync(projects, { recursive: true, force: true }));

  const onHost = (command: string) => lab.hosts[0]!.must(command);
  const started = (unit: string) => onHost(`systemctl show --value -p InvocationID ${unit}`);
  const ssh = () => ({
    user: "deploy",
    private_key_file: lab.lab.keyFile,
    known_hosts_file: lab.lab.knownHostsFile,
    agent: false,
  });
  const hosts = () => ({ web1: { address: lab.hosts[0]!.address, ...ssh() } });
  const node = (project: string, ...args: string[]) =>
    promisify(execFile)(process.execPath, args, { cwd: join(projects, project) });

  async function synth(project: string): Promise<void> {
    await node(project, join(root, "node_modules/typescript/bin/tsc"));
    expect(await node(project, "--enable-source-maps", "dist/main.js")).toMatchObject({ stderr: "" });
  }

  function configuration(path: string, variables: object) {
    const directory = join(projects, path);
    writeFileSync(join(directory, "terraform.tfvars.json"), JSON.stringify(variables));
    const apply = async (...args: string[]) => {
      const { status, output } = await conn3x(directory, "apply", "-auto-approve", ...args);
      expect(status, output).toBe(0);
      return output;
    };
    return { directory, apply };
  }

  test("without a CDK: only the worker that drifted is restarted", async () => {
    await synth("standalone");
    const { apply } = configuration("standalone/conn3x.out", { hosts: hosts() });
    await apply();
    expect(await onHost("cat /run/mail/queue /run/images/queue")).toBe("mail@web1\nimages\n");
    const [mail, images] = [await started("mail"), await started("images")];
    await onHost("echo QUEUE=other > /etc/default/mail");
    await apply();
    expect(await started("mail")).not.toBe(mail);
    expect(await started("images")).toBe(images);
  });

  test("synthesis fails if the circuit does not compile", async () => {
    const program = `const { App, Circuit, file } = require("conn3x/constructs");
      const app = new App({ outdir: "wrong" });
      new Circuit(app, "web", { hosts: { a: "a" } }).step("motd", file({ path: "/a", content: "", source: "a" }));
      app.synth();`;
    await expect(node("standalone", "--input-type=commonjs", "-e", program)).rejects.toMatchObject({
      stderr: expect.stringMatching(
        /Failed to compile.*main\.circuit\.hcl\.json line \d+, in circuit "web", step "motd"/s,
      ),
    });
  });

  test("errors name the line of the TypeScript file, during synthesis and in a plan", async () => {
    const program = (mode: string) => `import { App, Circuit, expr, file, Variable } from "conn3x/constructs";

type ErasedByTheCompiler = never;

const app = new App({ outdir: "lines" });
const mode = new Variable<string>(app, "mode", { default: "99" });
new Circuit(app, "web", { hosts: { a: "127.0.0.1" } }).step(
  "motd",
  file({
    path: "/a",
    content: "",
    mode: ${mode},
  }),
);
app.synth();
`;
    const project = join(projects, "standalone");
    const original = readFileSync(join(project, "main.ts"));
    onTestFinished(() => writeFileSync(join(project, "main.ts"), original));
    writeFileSync(join(project, "main.ts"), program("expr<string>`step.missing.mode`"));
    await expect(synth("standalone")).rejects.toMatchObject({
      stderr: expect.stringContaining("on main.ts line 12,"),
    });
    writeFileSync(join(project, "main.ts"), program("mode.value"));
    await synth("standalone");
    expect(await conn3x(join(project, "lines"), "plan")).toMatchObject({
      status: 1,
      output: expect.stringContaining("on main.ts line 12,"),
    });
  });

  test.runIf(engine)(
    "cdktn: configures an existing host, and a host whose address is created in the same plan",
    async () => {
      await synth("cdktn");
      const limit = () => onHost("cat /etc/systemd/journald.conf.d/limit.conf");
      const before = await started("systemd-journald");
      const output = await configuration("cdktn/cdktf.out/stacks/existing", { hosts: hosts() }).apply();
      expect(output).toMatch(/web1"? = "[0-9a-f]{16}"/);
      expect(await limit()).toBe("# web1\n[Journal]\nSystemMaxUse=200M\n");
      expect(await started("systemd-journald")).not.toBe(before);

      const variables = { address: lab.hosts[0]!.address, ssh: ssh(), megabytes: 50 };
      await configuration("cdktn/cdktf.out/stacks/created", variables).apply(`-engine=${engine!.program}`);
      expect(await limit()).toBe("# new1\n[Journal]\nSystemMaxUse=50M\n");
    },
  );

  test.runIf(engine)(
    "cdktf: a standalone engine continues from the state of the embedded engine",
    async () => {
      await synth("cdktf");
      const { directory, apply } = configuration("cdktf/cdktf.out/stacks/office", {
        hosts: hosts(),
        token: "s3cr3t",
      });
      const found = () =>
        onHost("cat /etc/motd /etc/profile.d/editor.sh /etc/office-token; stat -c ' %a' /etc/office-token");
      const expected =
        "This is WEB1. Your editor is set in /etc/profile.d/editor.sh.\nexport EDITOR=vim\ns3cr3t 400\n";
      // `cdktf deploy` runs `providers lock`, which ignores mirrors, unless this file exists.
      expect(readFileSync(join(directory, ".terraform.lock.hcl"), "utf8")).toBe("");
      await apply();
      expect(await found()).toBe(expected);
      expect(readFileSync(join(projects, "cdktf/terraform.office.tfstate"), "utf8")).not.toContain("s3cr3t");

      await onHost("echo edited > /etc/motd");
      const mirror = join(projects, "mirror");
      await layOutMirror(mirror);
      const alone = openWorkspace({ engine: engine!, directory, files: {}, provider: { mirror } });
      expect(await alone.run(["init"])).toMatchObject({ status: 0, stderr: "" });
      expect(await alone.apply()).toMatchObject({
        stderr: "",
        stdout: expect.stringContaining("0 added, 1 changed, 0 destroyed"),
      });
      expect(await found()).toBe(expected);
    },
  );
});
