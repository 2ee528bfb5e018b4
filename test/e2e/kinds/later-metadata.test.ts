/** End-to-end tests for steps that set the permissions, ACL or capabilities of a file that an earlier step delivers. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { converge, deliverers, publish, setUpDeliverers } from "./deliverers.ts";

/** Each step has a command that succeeds only if the step is in effect. Both run with `ROOT` replaced. */
const adjusters = {
  permissions: [
    'permissions {\npath = "ROOT/app.conf"\nmode = "0750"\n}',
    "stat -c %a ROOT/app.conf | grep -x 750",
  ],
  acl: [
    'acl {\npath = "ROOT/app.conf"\nentry = "user:plain"\npermissions = "r"\n}',
    "getfacl ROOT/app.conf | grep -x user:plain:r--",
  ],
  "recursive acl": [
    'acl {\npath = "ROOT"\nentry = "user:plain"\npermissions = "rwx"\nrecurse = true\ntriggers = { code = step.deliver.revision }\n}',
    "su plain -c 'test -w ROOT/app.conf'",
  ],
  capabilities: [
    'capabilities {\npath = "ROOT/app.conf"\ncapabilities = ["cap_net_raw"]\n}',
    "getcap ROOT/app.conf | grep cap_net_raw",
  ],
} as const;

describeLab("a later change to the metadata of a delivered file", () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0]!.must(setUpDeliverers));

  test.for([
    ["archive", "permissions"],
    ["tree", "permissions"],
    ["archive", "recursive acl"],
    ["git", "permissions"],
    ["file", "capabilities"],
    ["tree", "acl"],
    ["download", "permissions"],
  ] as const)("wins for %s and %s", { timeout: 240_000 }, async ([deliverer, adjuster]) => {
    const [host, root] = [lab.hosts[0]!, `/srv/${deliverer}-${adjuster.replace(" ", "-")}`];
    const [block, check] = adjusters[adjuster].map((text) => text.replaceAll("ROOT", root));
    const step = `step "adjust" {\n${block}\n}`;
    const { directory } = createCircuitFixture(
      lab,
      `step "deliver" {\n${deliverers[deliverer](root)}\n}\n${step}`,
    );
    for (const text of ["a=1\n", "a=22\n"]) {
      await publish(host, directory, root, text);
      await converge(directory);
      expect(await host.must(`${check} >&2 && cat ${root}/app.conf`)).toBe(text);
    }
    const circuit = join(directory, "main.circuit.hcl");
    writeFileSync(circuit, readFileSync(circuit, "utf8").replace(step, ""));
    await converge(directory);
    // Removing a permissions step does not change the host, unless the delivering step restores the file.
    if (adjuster !== "permissions" || deliverer !== "download") await host.must(`! { ${check}; }`);
  });

  test.for(["archive", "tree", "git"] as const)(
    "a recursive owner wins for %s",
    { timeout: 240_000 },
    async (kind) => {
      const [host, root] = [lab.hosts[0]!, `/opt/${kind}`];
      const block = deliverers[kind](root).replace('source = "site"', '$&\nowner = "root"');
      const { directory } = createCircuitFixture(
        lab,
        `step "app" {\n${block}\nnotify = [handler.log]\n}
step "data" {\ndirectory {\npath = "${root}/var"\nowner = "www-data"\nrecurse = true\n}\n}
step "key" {\nfile {\npath = "\${step.app.path}/var/key"\ncontent = "k"\nowner = "root"\n}\n}
handler "log" {\ncommand {\nrun = "printf x >>${root}.log"\n}\n}`,
      );
      const release = async (name: string) => {
        mkdirSync(join(directory, "site/var"), { recursive: true });
        for (const file of ["first", name]) writeFileSync(join(directory, "site/var", file), name);
        await host.must(
          `mkdir -p /srv/www${root}/var; cd /srv/www${root}/var; echo ${name} | tee first >${name}`,
        );
        await publish(host, directory, root, name);
      };
      for (const [change, runs] of [
        [() => release("first"), "x"],
        [() => host.must(`chown plain ${root}/var/first`), "x"],
        // Git refuses to write into a directory that another user can modify.
        [() => (kind === "git" ? publish(host, directory, root, "second") : release("second")), "xx"],
      ] as const) {
        await change();
        await converge(directory);
        expect(await host.must(`find ${root}/var ! -user www-data; cat ${root}.log`)).toBe(
          `${root}/var/key\n${runs}`,
        );
      }
    },
  );
});
