/**
 * Tests the storage kinds after device names have changed. Links in /dev/lab simulate the names, and checksums of the
 * loop devices prove that no disk was written to.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { attachDevice } from "../../support/lab/loop-devices.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { expectKeptWhenRespelled } from "../removal/removal-fixture.ts";
import { setUpSystemTests } from "./system-fixture.ts";

describeLab("device identity", () => {
  const { lab, host, must, install, settled, apply, object, driver, refreshedPlanErrors, forcedApplyErrors } =
    setUpSystemTests();
  const releases: (() => void)[] = [];
  const [a, b] = ["/dev/lab/a", "/dev/lab/b"];
  const exchangeNames = "cd /dev/lab && mv a c && mv b a && mv c b";
  const mismatch = "Device identity does not match the state";
  const snapshot = () => must(`cksum ${a} ${b} /etc/fstab /proc/swaps; grep /mnt/data /proc/mounts || :`);

  beforeAll(async () => {
    await install("lvm2");
    await must(`printf 'global/activation=0\\nglobal/use_aio=0\\n' >/etc/lvm/lvm.conf`);
    for (const name of ["a", "b"]) releases.push(await attachDevice(host(), name, "20M"));
  });
  afterAll(() => {
    for (const release of releases) release();
  });
  beforeEach(async () => {
    await must(
      "umount /mnt/data; rm -f /usr/local/sbin/findmnt /usr/local/sbin/lvs /usr/local/sbin/blkid; : >/etc/fstab; wipefs -af /dev/lab/*",
    );
  });

  const filesystem = { device: a, type: "ext4", label: "ours", on_remove: "delete" };
  const group = {
    name: "data",
    devices: [a],
    volumes: { one: "4M" },
    lvcreate_options: ["-Zn"],
    on_remove: "delete",
  };
  const mount = { path: "/mnt/data", source: a, type: "ext4", mounted: false };
  // A container cannot activate swap space.
  const swap = { path: a, active: false };
  const larger = { volumes: { one: "8M" } };
  const foreignExt4 = `mkfs.ext4 -L foreign ${b} 4M && ${exchangeNames}`;
  const foreignSwap = `mkswap ${b} && ${exchangeNames}`;
  const foreignGroup = `wipefs -a ${a} && vgcreate data ${b} && lvcreate -Zn -n one -L 4M data && ${exchangeNames}`;
  const prepare = (kind: string) => must(kind === "mount" ? `mkfs.ext4 ${a}` : "true");

  test.each<[kind: string, situation: string, settings: PlainObject, change: string, edit: PlainObject]>([
    ["filesystem", "another file system", filesystem, foreignExt4, { label: "new", grow: true }],
    [
      "filesystem",
      "a file system of the type in overwrite",
      { ...filesystem, type: "ext2", overwrite: "ext4" },
      foreignExt4,
      { label: "new" },
    ],
    ["filesystem", "a blank disk", filesystem, exchangeNames, { label: "new" }],
    ["swap", "another swap area", swap, foreignSwap, { priority: 1 }],
    ["swap", "a blank disk", swap, exchangeNames, { priority: 1 }],
    ["mount", "another file system", mount, foreignExt4, { mounted: true }],
    ["lvm", "a blank disk", group, exchangeNames, larger],
    ["lvm", "another volume group", group, foreignGroup, larger],
    [
      "lvm",
      "another logical volume",
      group,
      "lvrename data one old && lvcreate -Zn -n one -L 4M data",
      larger,
    ],
  ])("%s fails to plan, apply and destroy when %s has the name", async (kind, _, settings, change, edit) => {
    await prepare(kind);
    const stored = await settled(kind, settings);
    await must(change);
    const before = await snapshot();
    expect(await refreshedPlanErrors(kind, settings, stored)).toContain(mismatch);
    expect(await refreshedPlanErrors(kind, undefined, stored)).toContain(mismatch);
    // Apply without a refresh, as if an earlier step had changed the host after the plan.
    expect(await forcedApplyErrors(kind, { ...settings, ...edit }, stored)).toContain(mismatch);
    expect(await forcedApplyErrors(kind, undefined, stored)).toContain(mismatch);
    expect(await snapshot()).toBe(before);
  });

  test.each<[string, PlainObject, PlainObject]>([
    ["filesystem", { ...filesystem, on_remove: "keep" }, { device: b }],
    ["mount", mount, { source: b }],
    ["lvm", group, { devices: [b] }],
  ])(
    "%s follows a renamed disk when its setting is changed to the new name",
    async (kind, settings, edit) => {
      await prepare(kind);
      const stored = await settled(kind, settings);
      await must(foreignExt4);
      const before = await must(`cksum ${a}; blkid -p ${b}`);
      expect(object(await settled(kind, { ...settings, ...edit }, stored)).uuid).toBe(object(stored).uuid);
      expect(await must(`cksum ${a}; blkid -p ${b}`)).toBe(before);
    },
  );

  test.each<[string, PlainObject, string]>([
    ["swap", swap, foreignSwap],
    ["mount", mount, foreignExt4],
    ["lvm", group, foreignGroup],
  ])("%s records the identity at the first refresh if the state lacks it", async (kind, settings, change) => {
    await prepare(kind);
    const stored = await settled(kind, settings);
    const attributes = Object.entries(object(stored)).filter(([name]) => !name.includes("uuid"));
    const old: StoredInstance = {
      ...stored,
      state: fromPlain(Object.fromEntries(attributes), stored.state.type),
    };
    const refreshed = await driver(kind).read(old);
    expect(await refreshedPlanErrors(kind, settings, refreshed)).toBe("");
    await must(change);
    expect(await refreshedPlanErrors(kind, settings, refreshed)).toContain(mismatch);
  });

  test("mount detects another disk with the blkid of BusyBox", async () => {
    await must(`mkfs.ext4 ${a} && ln -s /bin/busybox /usr/local/sbin/blkid`);
    const stored = await settled("mount", mount);
    await must(foreignExt4);
    expect(await refreshedPlanErrors("mount", mount, stored)).toMatch(
      /does not match.*is now on \/dev\/loop/s,
    );
    expect(await forcedApplyErrors("mount", { ...mount, mounted: true }, stored)).toContain(mismatch);
  });

  describe("a disk that is absent during a refresh", () => {
    async function whileDetached<T>(action: () => Promise<T>): Promise<T> {
      await must(`mv ${a} /dev/detached`);
      return action().finally(() => must(`mv /dev/detached ${a}`));
    }
    const refreshDetached = (kind: string, stored: StoredInstance) =>
      whileDetached(() => driver(kind).read(stored));
    // The label of a physical volume is in its second sector. Without it, LVM and blkid find nothing on the disk.
    const hideContents = `dd if=${a} of=/run/head bs=64k count=1 && dd if=/dev/zero of=${a} bs=64k count=1 conv=fsync`;
    const restoreContents = `dd if=/run/head of=${a} conv=fsync`;
    const rows: [kind: string, settings: PlainObject, foreign: string][] = [
      ["filesystem", filesystem, foreignExt4],
      ["swap", swap, foreignSwap],
      ["lvm", group, foreignGroup],
      ["mount", { ...mount, options: ["nofail"] }, foreignExt4],
    ];

    test.each(rows)("%s accepts the same disk later, and no other", async (kind, settings, foreign) => {
      await prepare(kind);
      const stored = await settled(kind, settings);
      await must(hideContents);
      const absent = await refreshDetached(kind, stored);
      await must(restoreContents);
      expect(object(absent).uuid).toBe(object(stored).uuid);
      expect(await refreshedPlanErrors(kind, settings, absent)).toBe("");
      await must(foreign);
      const before = await snapshot();
      expect(await refreshedPlanErrors(kind, settings, absent)).toContain(mismatch);
      expect(await forcedApplyErrors(kind, undefined, absent)).toContain(mismatch);
      expect(await snapshot()).toBe(before);
    });

    test("mount keeps the UUID when its options are edited while the disk is absent", async () => {
      await prepare("mount");
      const stored = await settled("mount", mount);
      await must(hideContents);
      const settings = { ...mount, options: ["nofail"] };
      const absent = await refreshDetached("mount", stored);
      const edited = await whileDetached(() => apply("mount", settings, absent));
      expect(await must("cat /etc/fstab")).toContain("nofail");
      await must(foreignExt4);
      expect(await refreshedPlanErrors("mount", settings, edited)).toContain(mismatch);
    });

    test.each(rows.slice(0, 3))(
      "%s is destroyed without a disk, and formats a blank one",
      async (kind, settings) => {
        const stored = await settled(kind, settings);
        await must(hideContents);
        const absent = await refreshDetached(kind, stored);
        await whileDetached(async () => {
          expect(await refreshedPlanErrors(kind, settings, absent)).toContain(a);
          expect(await refreshedPlanErrors(kind, undefined, absent)).toBe("");
          expect(await forcedApplyErrors(kind, undefined, absent)).toBe("");
        });
        expect(await must("cat /etc/fstab")).toBe("");
        // Apply without a refresh, as if an earlier step had attached the disk.
        expect(await forcedApplyErrors(kind, settings, absent)).toBe("");
        await must(`blkid -p ${a}`);
      },
    );
  });

  test("formats the recorded file system again when type and overwrite request it", async () => {
    await settled(
      "filesystem",
      { ...filesystem, type: "ext2", overwrite: "ext4" },
      await settled("filesystem", filesystem),
    );
    expect(await must(`blkid -p -o value -s TYPE ${a}`)).toBe("ext2\n");
  });

  describe("names that change between the last read and the command", () => {
    const shim = (program: string, pattern: string, change: string) =>
      must(`cat >/usr/local/sbin/${program} <<'END'
#!/bin/sh
rm "$0"
case $* in ${pattern}) (${change}) >/dev/null 2>&1 ;; *) trap 'cp /run/shim "$0"' EXIT ;; esac
"$(command -v ${program})" "$@"
END
chmod +x /usr/local/sbin/${program}; cp /usr/local/sbin/${program} /run/shim`);

    test.each<[string, PlainObject | undefined]>([
      ["relabel", { ...filesystem, label: "new" }],
      ["format", { ...filesystem, type: "ext2", overwrite: "ext4" }],
      ["erase", undefined],
    ])("filesystem does not %s the other disk", async (_, settings) => {
      const stored = await settled("filesystem", filesystem);
      await shim("findmnt", "*", foreignExt4);
      expect(await forcedApplyErrors("filesystem", settings, stored)).toContain("no longer has UUID");
      expect(await must(`blkid -p -o value -s LABEL -s TYPE ${a}`)).toBe("foreign\next4\n");
    });

    test("lvm does not remove the other group's volume", async () => {
      const stored = await settled("lvm", group);
      await shim("lvs", "*origin=*", foreignGroup);
      expect(await forcedApplyErrors("lvm", undefined, stored)).toContain("no longer has UUID");
      await must("lvs data/one");
    });
  });

  test.each<[string, PlainObject, string]>([
    ["filesystem", filesystem, "LABEL=ours"],
    ["lvm", group, "/dev/data/one"],
  ])("%s warns when it erases the source of an entry in fstab", async (kind, settings, source) => {
    const stored = await settled(kind, settings);
    await must(`echo '${source} /mnt/data ext4 defaults 0 0' >/etc/fstab`);
    expect((await driver(kind).apply(stored, undefined)).diagnostics).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("is the source of /mnt/data") },
    ]);
  });

  const tmpfs = 'source = "tmpfs"\ntype = "tmpfs"';
  test.each([
    ["mount", "/opt/m1", "/srv/link/m1", tmpfs, "touch /opt/m1/data", "test -e /opt/m1/data"],
    ["mount", "/srv/link/m2", "/opt/m2", tmpfs, "touch /opt/m2/data", "test -e /opt/m2/data"],
    [
      "swap",
      "/opt/s",
      "/srv/link/s",
      'size = "1M"\nactive = false',
      "ln /opt/s /opt/same",
      "test /opt/s -ef /opt/same",
    ],
  ])(
    "keeps the %s %s when another step declares it as %s",
    async (kind, path, other, rest, fill, hasData) => {
      await must("ln -sfn /opt /srv/link");
      await expectKeptWhenRespelled(lab, {
        kind,
        settings: `path = "${path}"\n${rest}`,
        respelled: `path = "${other}"\n${rest}`,
        fill,
        hasData,
      });
      expect(await must("grep -c . /etc/fstab")).toBe("1\n");
    },
  );

  const steps = `step "data" {\nfilesystem {\ndevice = "${a}"\ntype = "ext4"\nlabel = "ours"\non_remove = "delete"\n}\n}`;
  test("uses a replaced disk only after its steps are renamed and forgotten", async () => {
    const entry = `step "entry" {\nmount {\npath = "/mnt/data"\nsource = "${a}"\ntype = "ext4"\nmounted = false\n}\n}`;
    const { run, directory } = createCircuitFixture(lab, `${steps}\n${entry}`);
    await run("apply -auto-approve");
    await must(foreignExt4);
    expect(await run("apply -auto-approve", 1)).toContain(mismatch);
    expect(await run("destroy -auto-approve", 1)).toContain(mismatch);
    expect(await must(`e2label ${a}`)).toBe("foreign\n");
    const file = join(directory, "main.circuit.hcl");
    const removed = ["filesystem.test__data", "mount.test__entry"].map(
      (name) => `removed {\nfrom = conn3x_${name}\nlifecycle { destroy = false }\n}\n`,
    );
    writeFileSync(file, readFileSync(file, "utf8").replaceAll('step "', 'step "new_') + removed.join(""));
    await run("apply -auto-approve");
    await run("plan -detailed-exitcode");
    expect(await must("grep -c /mnt/data /etc/fstab")).toBe("1\n");
    expect(await must(`e2label ${a}`)).toBe("ours\n");
  });

  test("a saved plan does not relabel a file system other than the one it planned to adopt", async () => {
    const { run } = createCircuitFixture(lab, steps);
    await must(`mkfs.ext4 -L old ${a}`);
    await run("plan -out=saved");
    await must(foreignExt4);
    expect(await run("apply saved", 1)).toContain("Host has changed since the plan");
    expect(await must(`e2label ${a}`)).toBe("foreign\n");
  });

  const overwriting = `step "data" {\nfilesystem {\ndevice = "${a}"\ntype = "ext2"\noverwrite = "ext4"\n}\n}`;

  const stableName = "/dev/disk/by-id/lab-a";
  const linkStableName = `mkdir -p /dev/disk/by-id && ln -sfn ${a} ${stableName}`;

  test("a new filesystem overwrites a disk with an unstable name only if overwrite has its UUID", async () => {
    await must(foreignExt4);
    const settings = { device: a, type: "ext2", overwrite: "ext4" };
    const uuid = `UUID=${(await must(`blkid -p -o value -s UUID ${a}`)).trim()}`;
    for (const overwrite of ["ext4", "UUID=0"])
      expect(await forcedApplyErrors("filesystem", { ...settings, overwrite })).toContain(
        `set overwrite = "${uuid}"`,
      );
    expect(await must(`e2label ${a}`)).toBe("foreign\n");
    await createCircuitFixture(lab, overwriting.replace('"ext4"', `"${uuid}"`)).run("apply -auto-approve");
    expect(await must(`blkid -p -o value -s TYPE ${a}`)).toBe("ext2\n");
  });

  test("a forced replacement does not overwrite another disk", async () => {
    const { run } = createCircuitFixture(lab, overwriting);
    await run("apply -auto-approve");
    await must(foreignExt4);
    const address = `conn3x_filesystem.test__data["${host().name}"]`;
    expect(await run(`apply -auto-approve -replace=${address}`, 1)).toContain(mismatch);
    expect(await must(`e2label ${a}`)).toBe("foreign\n");
  });

  test.each([
    ["a blank disk", "true"],
    ["another file system", `mkfs.ext4 ${a}`],
  ])("a new filesystem does not overwrite a disk if the plan read %s", async (_, preparation) => {
    await must(`${linkStableName} && ${preparation}`);
    const settings = { device: stableName, type: "ext2", overwrite: "ext4" };
    const errors = await forcedApplyErrors("filesystem", settings, undefined, foreignExt4);
    expect(errors).toContain("Device has changed since the plan");
    expect(await must(`e2label ${a}`)).toBe("foreign\n");
  });

  for (const engine of findEngines()) {
    test.for([
      ["a new step", false],
      ["a step whose when turns true", true],
    ] as const)(
      `plain ${engine.name} overwrites only the disk that the plan read for %s`,
      async ([, wasSkipped]) => {
        const outside = 'variable "on" { default = true }';
        const { run, directory } = createCircuitFixture(
          lab,
          overwriting.replace("\n", "\nwhen = var.on\n").replace(a, stableName),
          outside,
        );
        await must(`${linkStableName} && mkfs.ext4 ${a}`);
        await run("compile");
        const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
        const workspace = openWorkspace({ engine, directory, files: {}, provider });
        if (wasSkipped) expect((await workspace.apply("-var=on=false")).status).toBe(0);
        expect((await workspace.plan()).status).toBe(2);
        await must(foreignExt4);
        const { stderr } = await workspace.apply("tfplan");
        expect(await must(`e2label ${a}`)).toBe("foreign\n");
        expect(stderr).toContain("overwrite_target");
        expect(await workspace.apply()).toMatchObject({ status: 0 });
        expect(await must(`blkid -p -o value -s TYPE ${a}`)).toBe("ext2\n");
        expect((await workspace.plan()).status).toBe(0);
      },
    );

    test.for([
      ["a blank disk", "true"],
      ["another file system", `mkfs.ext4 ${a}`],
    ] as const)(
      `plain ${engine.name} does not relabel a file system if the plan read %s`,
      async ([, preparation]) => {
        const { run, directory } = createCircuitFixture(lab, steps);
        await must(preparation);
        await run("compile");
        const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
        const workspace = openWorkspace({ engine, directory, files: {}, provider });
        expect((await workspace.plan()).status).toBe(2);
        await must(foreignExt4);
        const { stderr } = await workspace.apply("tfplan");
        expect(await must(`e2label ${a}`)).toBe("foreign\n");
        expect(stderr).toContain("overwrite_target");
        expect(await workspace.apply()).toMatchObject({ status: 0 });
        expect(await must(`e2label ${a}`)).toBe("ours\n");
        expect((await workspace.plan()).status).toBe(0);
      },
    );

    test(`plain ${engine.name} does not erase a file system when device changes to another name of its disk`, async () => {
      const { run, directory } = createCircuitFixture(lab, steps);
      await run("apply -auto-approve");
      const before = await must(`blkid -p ${a}`);
      const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
      const workspace = openWorkspace({ engine, directory, files: {}, provider });
      const circuit = readFileSync(join(directory, "main.circuit.hcl"), "utf8");
      workspace.write("main.circuit.hcl", circuit.replace(a, (await must(`readlink ${a}`)).trim()));
      await run("compile");
      const { stderr } = await workspace.apply();
      expect(await must(`blkid -p ${a}`)).toBe(before);
      expect(stderr).toContain("Cannot delete an object that is still declared");
      // Follow the advice in the error message.
      await run(`apply -auto-approve -engine=${engine.program}`);
      expect(await must(`blkid -p ${a}`)).toBe(before);
    });
  }
});
