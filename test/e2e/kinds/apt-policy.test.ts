/** Applies sequences of pins, holds, sources and packages, and compares the result with the same apt-get commands on a second host. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { testSeed } from "../../support/seed.ts";
import { conn3x } from "../conn3x.ts";
import { publishFunctions } from "./apt-test-repository.ts";

/** A step, and the commands that an administrator would run instead. */
type Action = readonly [block: string, commands: string];

const aptGet = "apt-get -qy --allow-downgrades";
const file = (path: string, content: string): Action => [
  `file {\npath = "${path}"\ncontent = "${content}\\n"\n}`,
  `printf '${content}\\n' >${path}; apt-get -q update`,
];
const pin = (name: string, version: string, priority = 1001) =>
  file(
    `/etc/apt/preferences.d/${name}`,
    `Package: ${name}\\nPin: version ${version}\\nPin-Priority: ${priority}`,
  );

const actions = {
  pin: pin("x-tool", "1.*"),
  movedPin: pin("x-tool", "2.*"),
  ban: pin("x-ssl", "2.0", -1),
  pinRival: pin("x-rival", "1.*"),
  source: file("/etc/apt/sources.list.d/extra.list", "deb [trusted=yes] copy:/srv/extra ./"),
  hold: ['package {\nname = "x-libssl"\nhold = true\n}', "apt-mark hold x-libssl"],
  version: ['package {\nname = "x-tool"\nversion = "2.0"\n}', `${aptGet} install x-tool=2.0`],
  latest: ['package {\nnames = ["x-tool", "x-new"]\nstate = "latest"\n}', `${aptGet} install x-tool x-new`],
  upgrade: ["package_upgrade {}", `${aptGet} dist-upgrade`],
  exclude: [
    'package_upgrade {\nexclude = ["x-lib*"]\n}',
    `apt-mark hold x-libssl; ${aptGet} dist-upgrade; apt-mark unhold x-libssl`,
  ],
} as const satisfies Record<string, Action>;
type Name = keyof typeof actions;

/** x-ssl and x-libssl have one source package, and x-user needs the new x-libssl. x-rival 2.0 would remove x-ssl. */
const build = `${publishFunctions}
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
for v in 1.0 2.0; do c3x_pk x-tool $v; c3x_pk x-new $v; c3x_pk x-ssl $v 'Depends: x-libssl'; c3x_pk x-libssl $v 'Source: x-ssl'; done
c3x_pk x-tool 1.5; c3x_pk x-user 1.0; c3x_pk x-user 2.0 'Depends: x-libssl (>= 2.0)'
c3x_pk x-rival 1.0; c3x_pk x-rival 2.0 'Conflicts: x-ssl' 'Replaces: x-ssl' 'Priority: required'; publish main
c3x_pk x-tool 3.0; c3x_pk x-new 3.0; publish extra`;

const reset = `set -e; rm -f /etc/apt/preferences.d/x-* /etc/apt/sources.list.d/extra.list; apt-get -q update
dpkg -P --force-all x-new x-rival 2>&1; cd /srv/main; dpkg -i x-tool_1.0* x-ssl_1.0* x-libssl_1.0* x-user_1.0* 2>&1
echo x-libssl install | dpkg --set-selections`;

/** Returns reproducible orders of steps. */
const generateOrders = (count: number): readonly (readonly Name[])[] => {
  let state = Math.abs(testSeed) + 1;
  const random = () => (state = (state * 48_271) % 2_147_483_647);
  return Array.from({ length: count }, () =>
    (["pin", "ban", "source", "latest", "upgrade"] as const)
      .map((name) => [random(), name] as const)
      .sort(([a], [b]) => a - b)
      .map(([, name]) => name),
  );
};

describeLab("the policy of apt", { timeout: 180_000 }, () => {
  const lab = labHosts(2);
  const onBoth = (text: string) => Promise.all(lab.hosts.map((host) => host.must(text)));
  let directory: string;
  beforeAll(() => onBoth(build));
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-policy-"));
    await onBoth(reset);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  async function apply(names: readonly Name[]) {
    const steps = names.map((name) => `step "${name.replace("movedPin", "pin")}" {\n${actions[name][0]}\n}`);
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "site" {
  hosts = { web1 = { address = "${lab.hosts[0].address}", host_key = "${lab.hosts[0].hostKey}" } }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
${steps.join("\n")}
}`,
    );
    return conn3x(directory, "apply", "-auto-approve");
  }

  /** Applies the steps to the first host and their commands to the second one, and returns the output of the apply. */
  async function compare(...names: readonly Name[]): Promise<string> {
    const commands = names.map((name) => actions[name][1]).join("\n");
    const [{ status, output }] = await Promise.all([
      apply(names),
      lab.hosts[1].must(`set -e; exec 2>&1\n${commands}`),
    ]);
    expect(status, output).toBe(0);
    const [actual, expected] = await onBoth("dpkg-query -W -f '${Package} ${Version} ${Status}\\n' 'x-*'");
    expect(actual, output).toBe(expected);
    return output;
  }
  const unknown = "determined during the apply";

  test.each(generateOrders(3))(
    "agrees with apt-get: %s, %s, %s, %s, %s",
    async (...names) => void (await compare(...names)),
  );

  test.each(["latest", "upgrade"] as const)("follows new and edited pins in one run (%s)", async (name) => {
    expect(await compare(name)).not.toContain(unknown);
    // The refresh finds a pending upgrade to 2.0, which the new pin forbids.
    await onBoth("dpkg -i /srv/main/x-tool_1.0*");
    expect(await compare("pin", name)).toContain(unknown);
    expect(await compare("movedPin", name)).toContain(unknown);
    expect(await compare("movedPin", name)).toContain("No changes");
  });

  test("upgrades the other packages if one is excluded", () => compare("exclude"));

  test("lets a hold and an explicit version win", () => compare("pin", "hold", "upgrade", "version"));

  test("checks removals against the policy of the apply", async () => {
    await onBoth("dpkg -i /srv/main/x-rival_1.0*");
    const { status, output } = await apply(["pin", "upgrade"]);
    expect([status, output]).toEqual([1, expect.stringMatching(/would also remove\s+x-ssl/)]);
    await compare("pin", "pinRival", "upgrade");
  });
});
