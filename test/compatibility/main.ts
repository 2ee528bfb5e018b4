/**
 * @module The `npm run freeze` command, which saves a release's state and host files for the tests of later releases.
 *
 * Usage: npm run freeze -- RELEASE [CLI]
 * `CLI` is the `dist/conn3x.cjs` of another checkout. Without it, the command also saves this checkout's interfaces.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { findEngines } from "../engines/engine.ts";
import { findTestProgram } from "../engines/programs.ts";
import { openLab } from "../support/lab/lab.ts";
import { describeInterfaces } from "./describe-interfaces.ts";
import { compatibilityDirectory, getReleaseDirectory, interfacesFile } from "./frozen-releases.ts";
import { prepareDatabaseHost, prepareWebHost, serveArchive } from "./prepare-hosts.ts";

const configuration = join(compatibilityDirectory, "configuration");

/**
 * Archives the machine's ID and the files that have changed since `/run/prepared` was created. A restore compares
 * modification times in nanoseconds, which only the POSIX format keeps.
 */
const archiveScript = `cd /
{ echo etc/machine-id; find etc home root srv var/lib/conn3x* var/spool/cron -cnewer /run/prepared ! -path 'srv/lab-*'; } |
  tar --format=posix -czf /run/web1.tar.gz --no-recursion -T -`;

async function freeze(release: string, cli: string): Promise<void> {
  const [engine] = findEngines();
  const ansible = findTestProgram("ansible-playbook");
  if (engine?.name !== "tofu" || ansible === undefined)
    throw new Error("OpenTofu or Ansible is missing. Run .ci/install.");
  const lab = await openLab({ name: "freeze" });
  const directory = mkdtempSync(join(tmpdir(), "conn3x-freeze-"));
  try {
    cpSync(configuration, directory, { recursive: true });
    const [web, db] = await lab.up(["web1", "db1"]);
    copyFileSync(lab.sshConfigFile, join(directory, "ssh_config"));
    await Promise.all([prepareWebHost(web!), serveArchive(web!), prepareDatabaseHost(db!)]);
    await web!.must("touch /run/prepared");

    const env = {
      ...process.env,
      PATH: [dirname(ansible), process.env.PATH].join(delimiter),
      ANSIBLE_GATHERING: "explicit",
      ANSIBLE_HOME: join(directory, ".ansible"),
    };
    /** Applies the configuration with OpenTofu, because the embedded engine writes no change records. */
    const apply = async (hook: string, expectedStatus: number, ...options: readonly string[]) => {
      await web!.must("cat >/run/hook", hook);
      const args = [cli, "apply", "-auto-approve", `-engine=${engine.program}`, ...options];
      const { status } = spawnSync(process.execPath, args, { cwd: directory, env, stdio: "inherit" });
      if (status !== expectedStatus) throw new Error(`The apply ended with status ${status}.`);
    };
    await apply("true", 0);

    // The handler `queue` fails after a repair, so the state has it as pending.
    await web!.must("echo edited >/srv/shop/etc/queue.conf");
    await apply("false", 1, "-limit=web1");
    const state = readFileSync(join(directory, "terraform.tfstate"));

    // The host is archived while the handler `shop` runs, as if the run had been killed. Only the host records this repair.
    await web!.must("echo edited >/srv/shop/etc/shop.conf");
    await apply(`[ -e /run/web1.tar.gz ] || { ${archiveScript}; }`, 0, "-limit=web1");

    const target = getReleaseDirectory(release);
    rmSync(target, { recursive: true, force: true });
    cpSync(configuration, target, { recursive: true });
    writeFileSync(join(target, "terraform.tfstate.gz"), gzipSync(state));
    writeFileSync(join(target, "web1.tar.gz"), await web!.must("base64 /run/web1.tar.gz"), "base64");
  } finally {
    rmSync(directory, { recursive: true, force: true });
    await lab.down();
  }
}

async function main([release, otherCli]: readonly string[]): Promise<void> {
  if (release === undefined) throw new Error("Usage: npm run freeze -- RELEASE [CLI]");
  await freeze(release, resolve(otherCli ?? "dist/conn3x.cjs"));
  if (otherCli === undefined)
    writeFileSync(interfacesFile, `${JSON.stringify(describeInterfaces(), null, 2)}\n`);
}

main(process.argv.slice(2)).catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
