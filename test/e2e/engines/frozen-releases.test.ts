/**
 * Continues the work of earlier releases on the hosts that they have left. In each, the handler `queue` is pending in the
 * state, and a run was killed after it had repaired the file of the handler `shop`.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import {
  listFrozenReleases,
  listPlannedChanges,
  precedesDefaultRestore,
  precedesMigrationScope,
  unpackRelease,
} from "../../compatibility/frozen-releases.ts";
import { prepareWebHost } from "../../compatibility/prepare-hosts.ts";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

/** The last development build with schema version 2. It kept the old versions of files in another format. */
const developmentBuild = "968b6da04";

/** The commands whose stored migration scope is no longer needed after `removeDatabaseCircuit`. */
const scopeUpdates = [
  'update conn3x_command.web__command["web1"]',
  'update conn3x_command_action.web__idle["web1"]',
];

const listPendingChanges = (release: string) => [
  'create conn3x_command_action.web__queue["web1"]',
  'replace conn3x_command_action.web__shop["web1"]',
  // This only records the handler's restore_name. "an apply runs only the pending handlers" shows that it does not run.
  ...(precedesDefaultRestore(release) ? ['update conn3x_command_action.web__idle["web1"]'] : []),
  ...(precedesMigrationScope(release) ? [] : scopeUpdates),
  'update conn3x_file.web__shop["web1"]',
];

/** Removes the circuit whose host is not archived from the configuration and the state. */
function removeDatabaseCircuit(directory: string): void {
  rmSync(join(directory, "db.circuit.hcl"));
  const file = join(directory, "terraform.tfstate");
  const state = JSON.parse(readFileSync(file, "utf8"));
  const resources = state.resources.filter(({ name }: { readonly name: string }) => !name.startsWith("db_"));
  writeFileSync(file, JSON.stringify({ ...state, resources }));
}

describeLab.each(listFrozenReleases())("release %s", (release) => {
  const lab = labHosts(1);
  const pendingChanges = listPendingChanges(release);
  let directory: string;
  let archivedCopies: string;
  const must = (script: string, input?: Buffer) => lab.hosts[0].must(script, input);
  const readCopies = () => must("cat /var/lib/conn3x-copies/*Z-?????? 2>/dev/null; true");
  async function run(expectedStatus: number, ...args: readonly string[]): Promise<string> {
    const { status, output } = await conn3x(directory, ...args);
    expect(status, output).toBe(expectedStatus);
    return output;
  }

  beforeAll(async () => {
    const [host] = lab.hosts;
    directory = unpackRelease(
      release,
      `HostName ${host.address}\n${readFileSync(lab.lab.sshConfigFile, "utf8")}`,
    );
    removeDatabaseCircuit(directory);
    await prepareWebHost(host);
    await must("tar -xzpf - -C /", readFileSync(join(directory, "web1.tar.gz")));
    // The archived copies would otherwise expire 30 days after the release.
    await must("touch -c /var/lib/conn3x-copies/*");
    await host.reboot();
    archivedCopies = await readCopies();
    return () => rmSync(directory, { recursive: true, force: true });
  });

  const plan = async (...args: readonly string[]) =>
    listPlannedChanges(await run(0, "plan", "-json", ...args));

  test("-drift-only repairs drift, even if the upgrade updates the state", async () => {
    // This copy keeps the second circuit, so that the commands of the first one gain a migration scope.
    const copy = unpackRelease(release, readFileSync(join(directory, "ssh_config"), "utf8"));
    onTestFinished(() => rmSync(copy, { recursive: true }));
    await must("chmod 644 /etc/motd");
    const pending = [
      "conn3x_command_action.web__queue",
      "conn3x_command_action.web__shop",
      "conn3x_file.web__shop",
    ];
    const selection = ["-limit=web1", ...pending.map((address) => `-exclude=${address}`)];
    const { status, output } = await conn3x(copy, "apply", "-drift-only", "-auto-approve", ...selection);
    expect(status, output).toBe(0);
    expect(output.includes("in the state only"), output).toBe(precedesMigrationScope(release));
    expect(await must("stat -c %a /etc/motd")).toBe("640\n");
  });

  test("the embedded engine plans only the two pending handlers", async () => {
    expect(await plan()).toEqual(pendingChanges);
  });

  for (const { name, program } of findEngines())
    test(`${name} plans only the two pending handlers`, async () => {
      expect(await plan(`-engine=${program}`)).toEqual(pendingChanges);
    });

  test.runIf(release === developmentBuild)(
    "a partial run of OpenTofu advises a refresh, which upgrades the state",
    async () => {
      const engine = `-engine=${findEngines()[0]!.program}`;
      expect(await run(1, "plan", engine, "-step=shop")).toContain("State upgrade required");
      await run(0, "apply", "-refresh-only", "-auto-approve", engine);
      await run(0, "plan", engine, "-step=shop");
      expect(await plan()).toEqual(pendingChanges);
    },
  );

  test.skipIf(release === developmentBuild)(
    "a failed handler restores the file that the release has saved",
    async () => {
      // The new file would return if the handler failed with the old one too.
      await must("echo grep -q edited /srv/shop/etc/shop.conf >/run/hook");
      await run(1, "apply", "-auto-approve");
      expect(await must("cat /srv/shop/etc/shop.conf")).toBe("edited\n");
    },
  );

  test("an apply runs only the pending handlers", async () => {
    await must("echo true >/run/hook; : >/run/actions");
    await run(0, "apply", "-auto-approve");
    expect(await must("cat /run/actions")).toBe("shop\nqueue\n");
    await run(0, "plan", "-detailed-exitcode");
  });

  test("a destroy removes the objects and the records that the release has created", async () => {
    await run(0, "destroy", "-auto-approve");
    const places = "/srv/shop /etc/cron.d/cleanup /var/lib/conn3x*";
    expect(await must(`find ${places} ! -type d ! -path '*/conn3x-copies/*' 2>/dev/null; true`)).toBe("");
    // The only new copy is that of the manual edit, which the restore had brought back.
    const newCopy = release === developmentBuild ? "" : "edited\n";
    expect(await readCopies()).toBe(archivedCopies + newCopy);
  });
});
