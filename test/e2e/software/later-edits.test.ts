/** Tests how `git` and `archive` distinguish the edits of later steps from changes on the host. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { busyboxSwitch, setUpSoftwareTests, unpackScript } from "./software-fixture.ts";

describeLab("later edits of a checkout or archive", () => {
  const { sh, settled, converge, fails, remove, again } = setUpSoftwareTests();
  beforeAll(() =>
    sh(`${unpackScript("git")}
git config --system user.name Test; git config --system user.email test@localhost
git init -q /srv/origin; cd /srv/origin; mkdir etc; printf 'a=1\\nb=1\\n' >'etc/app 1.conf'; echo 1 >other
git add .; git commit -qm 1; tar -cf /srv/app.tar --mtime=2020-01-01 etc other`),
  );

  /** Copies the repository, and returns the settings of a checkout in which a later step sets `a=2`. */
  async function prepare(name: string) {
    await sh(`cp -a /srv/origin /srv/${name}`);
    const file = `/opt/${name}/etc/app 1.conf`;
    const edit = { type: "conn3x_line", path: file, settings: { path: file, regexp: "^a=", line: "a=2" } };
    return {
      code: { url: `/srv/${name}`, path: `/opt/${name}`, later_edits: [JSON.stringify(edit)] },
      file: `'${file}'`,
      read: () => sh(`echo $(cat '${file}')`),
      commit: (script: string) => sh(`cd /srv/${name}; ${script}; git add .; git commit -qm next`),
    };
  }

  test("a checkout keeps an edit across commits, and is removed with it", async () => {
    const { code, read, commit } = await prepare("moving");
    let stored = await settled("git", code);
    await commit("echo 2 >other");
    stored = await converge("git", code, stored);
    expect(await read()).toBe("a=2 b=1");
    await commit("sed -i s/b=1/b=2/ etc/*");
    stored = await converge("git", code, stored);
    expect(await read()).toBe("a=2 b=2");
    expect(await remove("git", stored)).toBe("");
    await sh(`test ! -e ${code.path}`);
  });

  test.for(["refuse", "keep"])(
    "a checkout with local_changes = %s restores an edited file, unless it has other changes",
    async (policy) => {
      const { code: base, file, read, commit } = await prepare(policy);
      const code = { ...base, local_changes: policy };
      let stored = await converge("git", { ...code, later_edits: null }, await settled("git", code));
      expect(await read()).toBe("a=1 b=1");
      stored = await converge("git", code, stored);
      await sh(`echo mine >>${file}`);
      await commit("sed -i s/b=1/b=2/ etc/*");
      expect(await fails("git", code, stored)).toContain("app 1.conf");
      expect(await remove("git", stored)).toContain("still had other content");
      expect(await read()).toBe("a=2 b=1 mine");
    },
  );

  test("a checkout does not take over a file that already has a kept change", async () => {
    const { code: base, file, read } = await prepare("earlier");
    const plain = { ...base, local_changes: "keep", later_edits: null };
    const stored = await settled("git", plain);
    await sh(`echo mine >>${file}`);
    await converge("git", plain, await converge("git", { ...plain, later_edits: base.later_edits }, stored));
    expect(await read()).toBe("a=1 b=1 mine");
  });

  test("a checkout still has its edit after a failed update", async () => {
    const { code, read, commit } = await prepare("blocked");
    const stored = await settled("git", code);
    await commit("sed -i s/b=1/b=2/ etc/*; echo theirs >new");
    await sh(`echo mine >${code.path}/new`);
    expect(await fails("git", code, stored)).toContain("would be overwritten");
    expect(await read()).toBe("a=2 b=1");
    await sh(`rm ${code.path}/new`);
    await converge("git", code, stored);
    expect(await read()).toBe("a=2 b=2");
  });

  test.for([
    ["GNU", { on: ":", off: ":" }],
    ["BusyBox", busyboxSwitch],
  ] as const)(
    "an archive reports other changes and is removed with its edit (%s)",
    async ([name, tools], { onTestFinished }) => {
      const { code, file, read } = await prepare(name);
      await sh(`mkdir /opt/${name}.real; ln -s ${name}.real ${code.path}; ${tools.on}`);
      onTestFinished(async () => void (await sh(tools.off)));
      const app = {
        path: code.path,
        name: "app",
        host_source: "/srv/app.tar",
        later_edits: code.later_edits,
      };
      const stored = await settled("archive", app);
      expect(await read()).toBe("a=2 b=1");
      await sh(`chmod 600 ${file}`);
      expect(await again("archive", app, stored)).toBe("update");
      expect(await remove("archive", await converge("archive", app, stored))).toBe("");
      expect(await sh(`ls -A ${code.path}/`)).toBe("");
    },
  );
});
