/** Installs a worker from the release archives with the ready-made circuit, and lets it configure a second host. */

import { execFile } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { type ForwardedPort, forwardPort } from "../../support/forward-port.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { hasFleetServers, patiently, useFleetServers } from "../fleet/worker-fixture.ts";
import { createLabProject, type LabProject, repositoryRoot } from "./lab-project.ts";

const release = `${manifest.version}-linux-${process.arch}`;
const passphrase = "HUSH passphrase of the state";
const oddValue = 'HUSH "a" \\n $HOME `b` %h\nsecond line\\';

/** Returns the blocks that the guide tells users to add. */
function readEncryptionBlocks(): string {
  const page = readFileSync(join(repositoryRoot, "docs/guides/workers.md"), "utf8");
  return /^### Encrypt the state\n.*?^```hcl\n(.*?)^```/ms.exec(page)![1]!;
}

describeLab("the ready-made circuit for a worker", { timeout: 600_000 }, () => {
  describe.skipIf(!hasFleetServers)("with Temporal and PostgreSQL", () => {
    const lab = labHosts(2);
    const servers = useFleetServers();
    const forwarders: ForwardedPort[] = [];
    let root: string;
    let installer: LabProject;
    const execute = (program: string, ...args: readonly string[]) =>
      promisify(execFile)(program, args, { cwd: root });
    const readMainProcess = async () =>
      (await lab.hosts[0].must("systemctl show --value -p MainPID conn3x-worker")).trim();

    /** Makes a port of the loopback interface available on the lab's bridge, and returns its address there. */
    async function forward(port: number): Promise<string> {
      const forwarded = await forwardPort(lab.lab, port);
      forwarders.push(forwarded);
      return forwarded.address;
    }

    /** Writes a configuration with the module call of the README, or without a module. */
    function configure(edit: (call: string) => string = (call) => call): LabProject {
      const page = readFileSync(join(repositoryRoot, "circuits/worker/README.md"), "utf8");
      const call = /^```hcl\n(.*?)^```/ms.exec(page)![1]!.replaceAll("VERSION-linux-x64", release);
      installer.write(
        "main.circuit.hcl",
        `${["worker_key", "backend_url", "passphrase", "odd"].map((name) => `variable "${name}" { ephemeral = true }\n`).join("")}
circuit "web" {
  hosts = { web1 = { address = "${lab.hosts[0].address}", user = "deploy", become = true } }
${edit(call.replace("var.backend_url", "var.backend_url, ODD = var.odd"))}
}
`,
      );
      return installer;
    }

    /** Applies a file to the second host through the worker. The client has no SSH key for that host. */
    async function applyThroughWorker(content: string) {
      const env = {
        HOME: root,
        TF_VAR_passphrase: passphrase,
        PG_CONN_STR: servers.postgres.connection,
        TEMPORAL_ADDRESS: servers.temporal.address,
        CONN3X_SIGNING_KEY: join(root, "operator"),
      };
      const cwd = join(root, "client");
      mkdirSync(cwd, { recursive: true });
      writeFileSync(join(cwd, "note.txt"), content);
      writeFileSync(
        join(cwd, "main.circuit.hcl"),
        `${installer.read("fleet-settings.hcl")}
circuit "app" {
  hosts = { web2 = { address = "${lab.hosts[1].address}", user = "deploy", become = true, zone = "dmz" } }
  step "note" {
    file {
      path   = "/srv/note"
      source = "note.txt"
    }
  }
}
`,
      );
      expect(await builtProgram.run(["init"], { cwd, env })).toMatchObject({ status: 0 });
      const { status, stdout, stderr } = await builtProgram.run(["apply", "-auto-approve"], { cwd, env });
      return { status, output: stdout + stderr };
    }

    beforeAll(async () => {
      root = mkdtempSync(join(tmpdir(), "conn3x-worker-circuit-"));
      await execute(
        process.execPath,
        join(repositoryRoot, "scripts/release/build.mjs"),
        "--skip-build",
        root,
      );
      await execute("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "operator");
      const { postgres, temporal } = servers;
      installer = createLabProject(root, lab.lab, {
        worker_key: readFileSync(lab.lab.keyFile, "utf8"),
        backend_url: postgres.connection.replace(`127.0.0.1:${postgres.port}`, await forward(postgres.port)),
        passphrase,
        odd: oddValue,
      });
      const address = await forward(Number(temporal.address.split(":")[1]));
      installer.write("known_hosts", readFileSync(lab.lab.knownHostsFile, "utf8"));
      installer.write(
        "fleet-settings.hcl",
        `${readEncryptionBlocks()}terraform {\n backend "pg" {}\n}\nfleet {\n temporal {\n address = "${address}"\n }\n}\n`,
      );
    }, 600_000);

    afterAll(() => {
      for (const server of forwarders) server.close();
      rmSync(root, { recursive: true, force: true });
    });

    test("installs a worker that applies a signed run, and neither prints nor stores its secrets", async () => {
      const output = await configure().apply();
      expect(output).not.toContain("Warning:");
      const keyLine = readFileSync(lab.lab.keyFile, "utf8").split("\n")[2]!;
      for (const secret of ["HUSH", servers.postgres.password, keyLine])
        expect(output + installer.read("terraform.tfstate")).not.toContain(secret);
      await installer.expectSettled();
      const environment = await lab.hosts[0].must(`cat /proc/${await readMainProcess()}/environ`);
      expect(environment.split("\0")).toContain(`ODD=${oddValue}`);

      const applied = await applyThroughWorker("first");
      expect(applied.status, applied.output).toBe(0);
      expect(await lab.hosts[1].must("cat /srv/note")).toBe("first");
    });

    test("revokes a signer without a restart", async () => {
      const before = await readMainProcess();
      await configure((call) =>
        call.replace('.com ${file("', '.com valid-before=\\"20200101\\" ${file("'),
      ).apply();
      expect(await readMainProcess()).toBe(before);
      expect(await applyThroughWorker("refused")).toMatchObject({
        status: 1,
        output: expect.stringContaining("Bundle is not trusted"),
      });
      expect(await lab.hosts[1].must("cat /srv/note")).toBe("first");
      await configure().apply();
    });

    test("the README transcript matches the real output", () => installer.follow("circuits/worker"));

    test("stops the worker before it replaces the program, and starts it again", async () => {
      await expect
        .poll(() => lab.hosts[0].must("ss -Hltn sport = :9464"), patiently)
        .toContain("127.0.0.1:9464");
      const before = await readMainProcess();
      // gzip ignores trailing zeros, so this is another archive with the same files.
      appendFileSync(join(root, `conn3x-worker-${release}.tar.gz`), Buffer.alloc(512));
      expect(await installer.apply()).toMatch(
        /stop_for_upgrade on web1: Ran.*worker_package on web1: Updated/s,
      );
      const log = await lab.hosts[0].must(`journalctl -o cat _PID=${before}`);
      expect(log).toContain('"Worker stopped"');
      expect(await readMainProcess()).not.toBe(before);
      await installer.expectSettled();
      expect(await applyThroughWorker("second")).toMatchObject({ status: 0 });
      expect(await lab.hosts[1].must("cat /srv/note")).toBe("second");
    });

    test("removing the module has the effect that its README describes", async () => {
      await configure(() => "").apply();
      const left =
        "find /opt /etc/conn3x-worker /etc/systemd /var/lib/conn3x-worker/.ssh -type f -path '*conn3x-worker*'";
      const { stdout } = await lab.hosts[0].exec(`pgrep -u conn3x-worker; ${left}`);
      expect(stdout).toBe("/etc/conn3x-worker/.conn3x/backend.json\n");
    });
  });
});
