/** Tests the downloads that overlap earlier steps, and batches of removals. The mirror's log and dpkg are the oracles. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { startMirror } from "../../support/lab/mirror.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";

const lab = labHosts(1);
const sh = async (script: string) => (await lab.hosts[0]!.must(`set -e\n${script}`)).trim();

const install = (name: string) => step(name, "package", `name = "${name}"`);

/** Only a new login confirms this step. */
const changeSshd = step("sshd", "sshd", 'name = "tries"\nsettings = { MaxAuthTries = 5 }');

const listInstalled = (names: string) =>
  sh(`echo $(dpkg-query -W -f '\${db:Status-Status} \${Package}\\n' ${names} | sed -n 's/^installed //p')`);

const listLeftovers = () =>
  sh("find /var/tmp/conn3x* /var/cache/apt/archives/partial/* 2>/dev/null || :; pgrep -a apt || :");

/** Returns a step that waits until the background download has a file, and then runs a command on it. */
const awaitDownload = (name: string, command = ":") => `step "await_${name}" {
  command {
    run = "for i in $(seq 300); do for f in /var/tmp/conn3x-fetch.*/${name}_*.deb; do [ -f $f ] || continue; ${command}; exit; done; sleep 0.1; done; exit 1"
  }
}
`;

describeLab("downloads during earlier steps", () => {
  /** Points a clean host at a mirror that records the requested packages. */
  async function useMirror(admit: (name: string) => boolean | Promise<boolean> = () => true) {
    const requested: string[] = [];
    const mirror = await startMirror(lab.lab, lab.hosts, {
      admit(file) {
        if (!file.endsWith(".deb")) return true;
        const name = file.split("_")[0]!;
        requested.push(name);
        return admit(name);
      },
    });
    await lab.hosts[0]!.reset();
    await sh(mirror.enable);
    return { ...mirror, requested };
  }
  const updateLists = () =>
    sh("apt-get -qq update; install -D /dev/null /var/lib/apt/periodic/update-success-stamp");

  test("begin after the first step has updated the lists, never in a plan, and fetch each file once", async () => {
    await using mirror = await useMirror();
    const steps = [install("tree"), awaitDownload("conn3x-demo"), install("conn3x-demo"), install("acl")];
    const { run } = createCircuitFixture(lab, steps.join(""));
    await run("plan");
    expect(mirror.requested).toEqual([]);
    await run("apply -auto-approve");
    expect(await listInstalled("acl conn3x-demo tree")).toBe("acl conn3x-demo tree");
    expect(mirror.requested.toSorted()).toEqual(["acl", "conn3x-demo", "conn3x-lib", "tree"]);
    expect(await listLeftovers()).toBe("");
  });

  test("continue after steps that make the run log in again", async () => {
    await using mirror = await useMirror();
    await updateLists();
    const steps = [
      step("sudo", "sudoers", 'name = "ops"\nusers = ["%adm"]\ncommands = ["/usr/bin/true"]'),
      changeSshd,
      // The host checks once a second whether the run has ended.
      step("pause", "command", 'run = "sleep 3"'),
      awaitDownload("tree"),
      install("tree"),
    ];
    await createCircuitFixture(lab, steps.join("")).run("apply -auto-approve");
    expect(await listInstalled("tree")).toBe("tree");
    expect(mirror.requested).toEqual(["tree"]);
    expect(await listLeftovers()).toBe("");
  });

  test("are replaced if they no longer match the package lists", async () => {
    await using mirror = await useMirror();
    await updateLists();
    const damage = awaitDownload("tree", "printf other | dd of=$f bs=1 seek=2000 conv=notrunc");
    await createCircuitFixture(lab, damage + install("tree")).run("apply -auto-approve");
    expect(mirror.requested).toEqual(["tree", "tree"]);
    expect(await sh("dpkg -V tree; tree --version")).toMatch(/^tree v/);
    expect(await listLeftovers()).toBe("");
  });

  test("leave a failed, a stalled and a still unknown package to its step", async () => {
    const seen = new Set<string>();
    await using mirror = await useMirror(async (name) => {
      if (seen.has(name)) return true;
      seen.add(name);
      await sh(`touch /run/requested-${name}`);
      return name === "acl" ? new Promise<never>(() => undefined) : false;
    });
    await updateLists();
    const command = (name: string, run: string) => `step "${name}" {\ncommand {\nrun = "${run}"\n}\n}\n`;
    const steps = [
      command(
        "wait",
        "for i in $(seq 300); do [ ! -e /run/requested-acl ] || exit 0; sleep 0.1; done; exit 1",
      ),
      install("tree"),
      command(
        "add",
        "echo 'deb [trusted=yes] file:/var/lib/lab-apt-servers ./' >/etc/apt/sources.list.d/more.list",
      ),
      install("apache2-data"),
      command("between", "true"),
      install("acl"),
    ];
    await createCircuitFixture(lab, steps.join("")).run("apply -auto-approve");
    expect(await listInstalled("acl apache2-data tree")).toBe("acl apache2-data tree");
    expect(mirror.requested.filter((name) => name === "tree")).toHaveLength(2);
    expect(await listLeftovers()).toBe("");
  });

  test("are left to the step if they would take the last gigabyte", async () => {
    await using mirror = await useMirror();
    await updateLists();
    // The free space exceeds the reserve by less than the size of the package.
    await sh(
      "mount -t tmpfs -o size=$((1048576 + 40 + $(stat -c %s /var/lib/dpkg/status) / 1024))k tmpfs /var/tmp",
    );
    const inspect = step(
      "inspect",
      "command",
      'run = "while [ -e /var/tmp/conn3x-fetch.*/running ]; do sleep 0.1; done; cd /var/tmp/conn3x-fetch.* && grep -q tree_ uris && ! ls tree_*"',
    );
    await createCircuitFixture(lab, inspect + install("tree")).run("apply -auto-approve");
    expect(mirror.requested).toEqual(["tree"]);
    expect(await listInstalled("tree")).toBe("tree");
  });

  test("remove the directory that a power failure has left, but not that of another run or user", async () => {
    await using _ = await useMirror();
    await updateLists();
    await sh(`cd /var/tmp
mkdir -m 711 conn3x-fetch.9999999.abandoned0 conn3x-fetch.1.stillinuse
install -d -o nobody -m 700 conn3x-fetch.9999999.otherusers
install -d -o _apt conn3x-fetch.9999999.abandoned0/partial
touch conn3x-fetch.9999999.abandoned0/running conn3x-fetch.9999999.abandoned0/partial/acl_1.deb`);
    await createCircuitFixture(lab, awaitDownload("tree") + install("tree")).run("apply -auto-approve");
    await expect
      .poll(listLeftovers, { timeout: 15_000 })
      .toBe("/var/tmp/conn3x-fetch.1.stillinuse\n/var/tmp/conn3x-fetch.9999999.otherusers");
  });

  test("disappear if an earlier step fails, also after a new login", async () => {
    await using _ = await useMirror();
    await updateLists();
    const { run } = createCircuitFixture(lab, changeSshd + awaitDownload("tree", "exit 7") + install("tree"));
    expect(await run("apply -auto-approve", 1)).toContain("status 7");
    await expect.poll(listLeftovers, { timeout: 10_000 }).toBe("");
    expect(await listInstalled("tree")).toBe("");
  });
});

describeLab("the removal of a loop of packages", () => {
  const names = "acl conn3x-lib tree";
  const countRemovals = () => sh("grep -c '^Commandline:.* remove ' /var/log/apt/history.log");
  async function create(more = "") {
    await lab.hosts[0]!.reset();
    const loop = `step "tools" {
  for_each  = toset(["acl", "conn3x-lib", "tree"])
  on_remove = "delete"
  package {
    name = each.key
    ${more}
  }
}`;
    const fixture = createCircuitFixture(lab, loop);
    await fixture.run("apply -auto-approve");
    return fixture;
  }

  test("is one transaction", async () => {
    const { run } = await create();
    await run("destroy -auto-approve");
    expect(await listInstalled(names)).toBe("");
    expect(await countRemovals()).toBe("1");
  });

  test("removes another package only for the step that allows it", async () => {
    const { run } = await create('allow_removal = each.key == "conn3x-lib" ? ["conn3x-demo"] : null');
    await sh("apt-get -qq install conn3x-demo");
    await run("destroy -auto-approve");
    expect(await listInstalled(`${names} conn3x-demo`)).toBe("");
  });

  test("keeps a package that something has come to depend on since the plan", async () => {
    const { run } = await create();
    await run("plan -destroy -out=saved");
    await sh("apt-get -qq install conn3x-demo");
    expect(await run("apply saved", 1)).toMatch(/conn3x-lib.*would also remove conn3x-demo/);
    expect(await listInstalled("conn3x-demo conn3x-lib")).toBe("conn3x-demo conn3x-lib");
  });

  test("installs another provider of a dependency only if the plan shows it", async () => {
    const { run } = await create();
    await sh(`mkdir -p app/DEBIAN
printf 'Package: app\\nVersion: 1\\nArchitecture: all\\nDepends: acl | tree\\n' >app/DEBIAN/control
dpkg-deb -b app app.deb
dpkg -i app.deb`);
    const output = await run("destroy -auto-approve", 1);
    const [, removed] = /would also install (acl|tree), which the plan did not show/.exec(output) ?? [];
    expect(await listInstalled(`app ${names}`)).toBe(removed === "acl" ? "app tree" : "acl app");
    expect(await run("destroy -auto-approve")).toContain(`installs ${removed}`);
    expect(await listInstalled("acl tree")).toBe(removed);
  });

  test("attributes a failure to its step", async () => {
    const { run, state } = await create();
    await sh("printf '#!/bin/sh\\nexit 1\\n' | install /dev/stdin /var/lib/dpkg/info/conn3x-lib.prerm");
    const output = await run("destroy -auto-approve", 1);
    expect(output.match(/\S+ on \S+ Failed/g)).toEqual([expect.stringContaining("conn3x-lib")]);
    expect(await listInstalled(names)).toBe("conn3x-lib");
    expect(state()).toContain("conn3x-lib");
  });
});

describeLab("the postgresql module", () => {
  test("leaves postgresql.service inactive if the host's policy forbids packages to start it", async () => {
    await lab.hosts[0]!.reset();
    await sh(`printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d
echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean`);
    const { run } = createCircuitFixture(
      lab,
      'module "db" {\nsource = "conn3x//postgresql"\nmajor_version = 15\n}',
    );
    await run("apply -auto-approve");
    await sh("rm /usr/sbin/policy-rc.d");
    await run("apply -auto-approve");
    expect(await sh("systemctl is-active postgresql postgresql@15-main")).toBe("inactive\nactive");
  });
});
