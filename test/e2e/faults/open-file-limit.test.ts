/** Checks that connections are queued instead of failing when there are more hosts than the open file limit allows. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { checkLabRequirements } from "../../support/lab/available.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile } from "../conn3x.ts";

const start = promisify(execFile);

describeLab("a limit of 64 open files", () => {
  const lab = labHosts(1);
  beforeAll(async () => {
    if (checkLabRequirements() !== undefined) return;
    const many = "mkdir -m 777 /srv/many; printf 'MaxStartups 400\\n' >/etc/ssh/sshd_config.d/zz-test.conf";
    await lab.hosts[0].must(`${many}; systemctl restart ssh`);
  });

  test.each([
    ["ssh2", 60],
    ["openssh", 4],
  ])("is enough for the %s transport with %d hosts", async (transport, count) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-few-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    // All names resolve to one host, but each name uses a separate connection.
    writeFileSync(join(directory, "config"), `Host h*\n  HostName ${lab.hosts[0].address}\n`);
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "many" {
  hosts = { for i in range(${count}) : "h\${i}" => "h\${i}" }
  ssh {
    user              = "deploy"
    private_key_file  = "${lab.lab.keyFile}"
    host_key_checking = "off"
    ssh_config_file   = "${join(directory, "config")}"
    agent             = false
    connect_timeout   = 30
    transport         = "${transport}"
  }
  step "f" {
    file {
      path    = "/srv/many/${transport}-\${host.name}"
      content = "x\\n"
    }
  }
}
`,
    );
    const command = `ulimit -n 64; exec "${process.execPath}" "${cliFile}" apply -auto-approve`;
    const { stdout } = await start("sh", ["-c", command], { cwd: directory, maxBuffer: 1e8 });
    expect(stdout).toContain("Apply complete!");
    expect(await lab.hosts[0].must(`ls /srv/many | grep -c ^${transport}`)).toBe(`${count}\n`);
  });
});
